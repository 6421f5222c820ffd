package dev.dcore.kernel.leaderless;

import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.crdt.Writer;
import dev.dcore.kernel.leaderless.Message.Delta;
import dev.dcore.kernel.messaging.RequestMessage;
import dev.dcore.kernel.transport.MalformedFrame;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The fast path: the rows that one batch of local updates touched go to every member, once and
/// without retries. [Repair] makes up for what is lost.
///
/// A delta names the interval of its writer's dots that it carries. A receiver whose vector reaches
/// the start of the interval advances to its end (the causal merging condition of Almeida et al.).
final class Deltas {
  /// A writer's dots above `after`, up to `last`.
  private record Interval(long after, Dot last) {
    VersionVector end() {
      return VersionVector.EMPTY.with(last);
    }
  }

  private final Replica replica;
  private final Peers peers;

  private final Set<Key> touched = new LinkedHashSet<>();
  private @Nullable Interval issued;

  /// For each writer, the latest dots that were merged although earlier ones are missing.
  private final Map<Writer, Interval> detached = new LinkedHashMap<>();

  Deltas(Storage storage, Replica replica, Peers peers) {
    this.replica = replica;
    this.peers = peers;
    storage.beforeCommit(this::send);
  }

  /// Call it before the dot is written.
  void onIssued(Dot dot) {
    if (issued != null && !issued.last().writer().equals(dot.writer())) {
      send();
    }
    issued = new Interval(issued == null ? dot.counter() - 1 : issued.after(), dot);
  }

  void onUpdated(Key row) {
    touched.add(row);
  }

  private void send() {
    if (!touched.isEmpty() && !peers.live().isEmpty()) {
      List<Row> rows = touched.stream().map(replica::get).toList();
      // A batch is small on disk, where its rows share their residuals. Here each has its own.
      if (rows.stream().mapToLong(Row::bytes).sum() <= RequestMessage.BODY_BYTES_MAX) {
        peers.broadcast(
            issued == null
                ? new Delta(rows, VersionVector.EMPTY, 0)
                : new Delta(rows, issued.end(), issued.after()));
      }
    }
    touched.clear();
    issued = null;
  }

  /// @return whether the delta has revealed a new gap in its writer's dots, or a missing floor
  boolean onDelta(VersionVector theirs, Delta delta) throws MalformedFrame {
    if (!theirs.covers(delta.span())) {
      throw new MalformedFrame("a delta has dots that its sender lacks");
    }
    var _ = replica.merge(theirs, delta.rows(), true);
    if (delta.span().size() == 0) {
      return false;
    }
    if (delta.rows().stream().anyMatch(this::foldsAhead)) {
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

  /// The vector must not cover a fold before its floor, since a missing floor proves that the fold
  /// was never seen.
  private boolean foldsAhead(Row row) {
    return row.key().kind().equals(Optional.of(Kind.COUNTER))
        && row.siblings().stream().anyMatch(each -> Shares.foldsBeyond(each, replica.seen()));
  }

  /// A repair has advanced the vector, perhaps up to deltas that arrived meanwhile.
  void onRepaired() throws MalformedFrame {
    List<Interval> waiting = new ArrayList<>(detached.values());
    detached.clear();
    for (Interval interval : waiting) {
      var _ = attach(interval);
    }
  }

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
