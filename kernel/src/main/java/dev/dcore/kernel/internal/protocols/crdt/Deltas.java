package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.crdt.Writer;
import dev.dcore.kernel.internal.protocols.crdt.Keyframes.Keyframe;
import dev.dcore.kernel.internal.protocols.crdt.Message.Delta;
import dev.dcore.kernel.internal.protocols.crdt.Message.Relative;
import dev.dcore.kernel.internal.wire.RequestMessage;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The fast path of replication. After each batch of local updates, the changed rows (a *delta*)
/// are sent to every member, once and without retries. Anti-entropy ([Repair]) recovers lost
/// deltas.
///
/// Each update has an id, called a *dot*, which consists of a writer and a counter. A delta carries
/// an interval of one writer's dots. If the receiver has seen all dots before the interval, it
/// advances its version vector to the end of the interval (the causal merging condition of Almeida
/// et al.).
///
/// To keep a delta small, the sender *abridges* the version vector that accompanies it. First it
/// omits the entries that the rows do not need ([HeldDots]). Then it omits the entries covered by a
/// *keyframe*, a whole vector that was broadcast recently ([Keyframes]). The receiver merges the
/// rows exactly as it would with the whole vector.
final class Deltas {
  /// The pause after a delta, during which further updates are batched. Each delta costs every
  /// member a disk sync. Without the pause, a caller that makes updates one at a time would cause a
  /// sync for each of them.
  private static final long PAUSE_NANOS = Duration.ofMillis(10).toNanos();

  /// A batch of this size is sent even during the pause.
  private static final int PAUSE_BYTES_MAX = 16 << 10;

  /// A vector with at most this many writers is about as small as one row, and is not abridged.
  private static final int WHOLE_WRITERS_MAX = 4;

  /// If an abridged vector would have more than `1 / KEYFRAME_DIVISOR` of all entries, the whole
  /// vector is sent instead, as a new keyframe.
  private static final int KEYFRAME_DIVISOR = 8;

  /// A range of one writer's dots, from the counter `after` (exclusive) to `last` (inclusive).
  private record Interval(long after, Dot last) {
    VersionVector end() {
      return VersionVector.EMPTY.with(last);
    }
  }

  private final Host host;
  private final Replica replica;
  private final Peers peers;
  private final Timers<Boolean> pause;
  private final Keyframes keyframes = new Keyframes();

  /// The keys of the rows that the next delta will carry, each mapped to the row's latest size in
  /// bytes.
  private final Map<Key, Integer> pendingRows = new LinkedHashMap<>();

  private long pendingBytes;

  /// The dots of the next delta, or null if it has none yet.
  private @Nullable Interval pendingDots;

  private boolean paused;

  /// For each writer, the latest *detached* interval. Its rows have been merged, but the version
  /// vector cannot cover it yet because earlier dots are missing.
  private final Map<Writer, Interval> detached = new LinkedHashMap<>();

  Deltas(Host host, Storage storage, Replica replica, Peers peers) {
    this.host = host;
    this.replica = replica;
    this.peers = peers;
    this.pause = host.timers(_ -> onPauseEnded());
    storage.beforeCommit(this::onCommit);
  }

  /// Adds a new dot to the next delta. Call this before the dot is written.
  void onIssued(Dot dot) {
    if (pendingDots != null && !pendingDots.last().writer().equals(dot.writer())) {
      send();
    }
    pendingDots = new Interval(pendingDots == null ? dot.counter() - 1 : pendingDots.after(), dot);
  }

  void onUpdated(Key row, int siblingsBytes) {
    int bytes = row.bytes().length + siblingsBytes;
    pendingBytes += bytes - Objects.requireNonNullElse(pendingRows.put(row, bytes), 0);
  }

  void onMemberAppeared() {
    keyframes.onMemberAppeared(host.nowNanos());
  }

  private void onCommit() {
    if (!paused || pendingBytes >= PAUSE_BYTES_MAX) {
      send();
    }
  }

  private void onPauseEnded() {
    paused = false;
    send();
  }

  private void send() {
    if (!pendingRows.isEmpty() && !peers.live().isEmpty()) {
      List<Row> rows = pendingRows.keySet().stream().map(replica::get).toList();
      // Leave an oversized batch to anti-entropy. Rows share their causal contexts on disk but not
      // in a message, so a message can be far larger than the stored rows.
      if (rows.stream().mapToLong(Row::bytes).sum() <= RequestMessage.BODY_BYTES_MAX) {
        broadcast(
            pendingDots == null
                ? new Delta(rows, VersionVector.EMPTY, 0, 0)
                : new Delta(rows, pendingDots.end(), pendingDots.after(), 0));
        paused = true;
        pause.set(true, PAUSE_NANOS);
      }
    }
    pendingRows.clear();
    pendingBytes = 0;
    pendingDots = null;
  }

  private void broadcast(Delta delta) {
    VersionVector seen = replica.seen();
    if (seen.dots().size() <= WHOLE_WRITERS_MAX) {
      peers.broadcast(delta);
      return;
    }
    long nowNanos = host.nowNanos();
    VersionVector context = replica.contextOf(delta.rows()).join(delta.span());
    Optional<Keyframe> base = keyframes.usable(seen, nowNanos);
    List<Dot> dots = base.map(each -> context.beyond(each.vector())).orElse(context).dots();
    int dotsMax = Math.max(WHOLE_WRITERS_MAX, seen.size() / KEYFRAME_DIVISOR);
    if (dots.size() > dotsMax && !keyframes.anySpreading(nowNanos)) {
      long millis = Math.max(1, host.wallMillis());
      keyframes.add(seen, millis, nowNanos);
      peers.broadcast(new Delta(delta.rows(), delta.span(), delta.after(), millis));
    } else {
      Message abridged = base.isEmpty() ? delta : new Relative(base.get().digest(), delta);
      peers.broadcast(abridged, new VersionVector(dots, seen.floors()));
    }
  }

  /// Merges a delta whose version vector is given as a keyframe plus the entries in `rest`.
  ///
  /// @return whether anti-entropy is needed, as for [#onDelta]. It is always needed if the keyframe
  ///   is unknown
  boolean onRelative(VersionVector rest, Relative relative) throws MalformedFrame {
    Optional<VersionVector> keyframe = keyframes.find(relative.keyframe());
    return keyframe.isEmpty() || onDelta(keyframe.get().join(rest), relative.delta());
  }

  /// Merges a delta.
  ///
  /// @return whether anti-entropy is needed. That is the case if the delta reveals a new gap in its
  ///   writer's dots, or shows that this replica has missed a [Retirement] of old writers
  boolean onDelta(VersionVector theirs, Delta delta) throws MalformedFrame {
    if (!theirs.covers(delta.span())) {
      throw new MalformedFrame("a delta contains writes that its sender's vector does not cover");
    }
    if (delta.keyframeMillis() != 0) {
      keyframes.add(theirs, delta.keyframeMillis(), host.nowNanos());
    }
    var _ = replica.merge(theirs, delta.rows(), true);
    if (delta.span().size() == 0) {
      return false;
    }
    if (delta.rows().stream().anyMatch(this::dependsOnUnknownRetirement)) {
      return true;
    }
    Dot last = delta.span().dots().getFirst();
    Interval earlier = detached.remove(last.writer());
    boolean continues =
        earlier != null
            && earlier.after() <= delta.after()
            && delta.after() <= earlier.last().counter();
    Interval interval =
        new Interval(earlier != null && continues ? earlier.after() : delta.after(), last);
    return !attach(interval) && !continues;
  }

  /// Returns whether the row is a counter that was compacted after a [Retirement] that this replica
  /// has not learned of yet. Compaction replaces the subtotals of retired writers with their sum,
  /// called a *fold* ([Shares]).
  ///
  /// The merge rules assume that a replica learns of the retirement before it marks the fold as
  /// seen. So the version vector must not advance until anti-entropy has delivered the retirement.
  private boolean dependsOnUnknownRetirement(Row row) {
    return row.key().kind().equals(Optional.of(Kind.COUNTER))
        && row.siblings().stream().anyMatch(each -> Shares.isFoldAheadOf(each, replica.seen()));
  }

  /// Called after anti-entropy has advanced the vector, which may have closed the gaps before
  /// detached intervals.
  void onRepaired() throws MalformedFrame {
    List<Interval> waiting = new ArrayList<>(detached.values());
    detached.clear();
    for (Interval interval : waiting) {
      var _ = attach(interval);
    }
  }

  /// Advances the version vector over the interval, and returns true. If earlier dots are missing,
  /// remembers the interval as detached instead, and returns false.
  private boolean attach(Interval interval) throws MalformedFrame {
    Writer writer = interval.last().writer();
    if (replica.seen().counter(writer) >= interval.after() || replica.seen().retired(writer)) {
      replica.advance(interval.end());
      return true;
    }
    if (detached.size() < Limits.WRITERS_MAX) {
      detached.put(writer, interval);
    }
    return false;
  }
}
