package dev.dcore.node.internal.operations.tracing;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.Flag;
import dev.dcore.kernel.internal.replica.upstream.Upstream;
import dev.dcore.node.Group;
import dev.dcore.node.Messages;
import dev.dcore.node.WriteTrace.Part;
import dev.dcore.node.internal.context.NodeContext;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Asks all replicas when they appended, synced and applied given log entries ([EntryTimes]), so
/// that [TracingFeature] can build traces of writes. It also answers the same request from other
/// nodes. Thread-safe. The messages have these fields, with sizes in bytes:
///
/// ```text
/// request    position:8 …
/// response   now:8 (leads:1 appended:8 durable:8 applied:8) …     for each position
/// ```
///
/// Times are from the responder's clock, and are 0 if the event has not happened or is no longer
/// recorded. As in NTP, the requester estimates that clock's offset from `now` and the round-trip
/// time.
final class ReplicaTimes {
  /// Maximum number of log positions per request. This is enough for all the writes that a busy
  /// store handles between two requests.
  static final int POSITIONS_MAX = 1 << 13;

  private static final String NAME = "dcore-entries-times";
  private static final int ENTRY_BYTES = 1 + 3 * Long.BYTES;
  private static final EntryTimes.Times UNKNOWN = new EntryTimes.Times(false, 0, 0, 0);

  /// The time within which all replicas learn that an entry is committed.
  private static final Duration COMMIT_DELAY = Duration.ofMillis(150);

  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(1);

  /// Clocks are assumed to drift apart by at most one part in this many. The uncertainty of an
  /// offset estimate grows at that rate.
  private static final long DRIFT_DIVISOR = 10_000;

  /// A replica's response.
  ///
  /// @param aheadNanos how far the replica's clock is ahead of this node's, in nanoseconds
  record Reply(String replica, ByteBuffer answer, long aheadNanos) {}

  /// An estimate of how far a replica's clock is ahead of this node's, measured at `atNanos`. It is
  /// accurate to half the round trip, so the fastest round trip gives the best estimate.
  private record ClockOffset(long aheadNanos, long atNanos, long roundTrip) {
    /// Returns the better of two estimates. The later one wins if it is more precise, or if it
    /// contradicts this one, as after a restart of the replica.
    ClockOffset better(ClockOffset later) {
      long uncertainty = roundTrip + (later.atNanos - atNanos) / DRIFT_DIVISOR;
      boolean consistent =
          Math.abs(later.aheadNanos - aheadNanos) <= (later.roundTrip + uncertainty) / 2;
      return consistent && uncertainty < later.roundTrip ? this : later;
    }
  }

  private final NodeContext context;
  private final Group group;
  private final Messages messages;
  private final EntryTimes times;

  /// The best estimate for each replica, by name.
  private final Map<String, ClockOffset> clocks = new ConcurrentHashMap<>();

  ReplicaTimes(NodeContext context, Group group, Messages messages, EntryTimes times) {
    this.context = context;
    this.group = group;
    this.messages = messages;
    this.times = times;
    messages.onUnordered(NAME, (query, _) -> answer(query));
  }

  /// Waits for the commit to reach all replicas, and then queries them. Replicas that do not
  /// respond are omitted.
  List<Reply> query(long[] positions) {
    try {
      context.scheduler().sleep(COMMIT_DELAY);
    } catch (InterruptedException _) {
      // An interrupt only shortens this wait. The trace may then show some steps as unfinished.
    }
    ByteBuffer query = ByteBuffer.allocate(positions.length * Long.BYTES);
    query.asLongBuffer().put(positions);
    Set<String> replicas = replicas();
    clocks.keySet().retainAll(replicas);
    List<CompletableFuture<Optional<Reply>>> pending =
        replicas.stream()
            .map(each -> ask(each, query.array()).thenApply(Optional::of))
            .map(answer -> answer.exceptionally(_ -> Optional.empty()))
            .toList();
    return pending.stream().flatMap(each -> each.join().stream()).toList();
  }

  /// Returns the names of the live voters and of this node. A member without a replica asks its
  /// upstream instead of the voters, or each voter would need connections to all such members.
  private Set<String> replicas() {
    Set<String> names = new TreeSet<>(Set.of(context.name()));
    try {
      List<Member> members = context.members();
      if (!members.isEmpty() && Flag.WITHOUT_REPLICA.marks(members.getFirst())) {
        context.ask(new Upstream.Ask()).join().ifPresent(upstream -> names.add(upstream.name()));
        return names;
      }
      List<NodeId> voters = group.status().join().raft().configuration().all();
      members.stream()
          .filter(member -> member.alive() && voters.contains(member.id()))
          .forEach(member -> names.add(member.name()));
    } catch (CompletionException | IllegalStateException _) {
      // The node is stopping.
    }
    return names;
  }

  private CompletableFuture<Reply> ask(String replica, byte[] query) {
    if (replica.equals(context.name())) {
      return CompletableFuture.completedFuture(
          new Reply(replica, ByteBuffer.wrap(answer(query)), 0));
    }
    // If there is no recent estimate of the clock offset, send two empty requests first to measure
    // it. One would not be enough: the first may have to open a connection, and any single round
    // trip may be slow.
    CompletableFuture<?> clockMeasured =
        isRecent(clocks.get(replica))
            ? CompletableFuture.completedFuture(null)
            : request(replica, new byte[0]).thenCompose(_ -> request(replica, new byte[0]));
    return clockMeasured.thenCompose(_ -> request(replica, query));
  }

  /// Returns whether the possible drift since the estimate is still smaller than its round trip.
  private boolean isRecent(@Nullable ClockOffset known) {
    return known != null && (context.loopNanos() - known.atNanos) / DRIFT_DIVISOR < known.roundTrip;
  }

  private CompletableFuture<Reply> request(String replica, byte[] query) {
    long sentNanos = context.loopNanos();
    return messages
        .request(replica, NAME, query, byte[].class, RESPONSE_TIMEOUT)
        .thenApply(
            body -> {
              long roundTrip = context.loopNanos() - sentNanos;
              if (body.length != answerBytes(query)) {
                throw new IllegalStateException(replica + " sent a response of the wrong length");
              }
              ByteBuffer answer = ByteBuffer.wrap(body);
              ClockOffset estimate =
                  new ClockOffset(
                      answer.getLong(0) - sentNanos - roundTrip / 2, sentNanos, roundTrip);
              return new Reply(
                  replica, answer, clocks.merge(replica, estimate, ClockOffset::better).aheadNanos);
            });
  }

  private static int answerBytes(byte[] query) {
    return Long.BYTES + Math.min(query.length / Long.BYTES, POSITIONS_MAX) * ENTRY_BYTES;
  }

  private byte[] answer(byte[] query) {
    ByteBuffer positions = ByteBuffer.wrap(query);
    ByteBuffer answer = ByteBuffer.allocate(answerBytes(query)).position(Long.BYTES);
    while (answer.hasRemaining()) {
      EntryTimes.Times known = Objects.requireNonNullElse(times.of(positions.getLong()), UNKNOWN);
      answer.put((byte) (known.leads() ? 1 : 0)).putLong(known.appendedNanos());
      answer.putLong(known.durableNanos()).putLong(known.appliedNanos());
    }
    return answer.putLong(0, context.loopNanos()).array();
  }

  /// Returns the spans of all replicas for one entry, ordered by start time. Each replica that has
  /// appended the entry contributes a `log` span and an `apply` span.
  ///
  /// @param index the entry's index in the request
  /// @param startNanos when the write began, by this node's clock
  static List<Part> parts(List<Reply> replies, int index, long startNanos) {
    List<Part> parts = new ArrayList<>();
    int offset = Long.BYTES + index * ENTRY_BYTES;
    for (Reply reply : replies) {
      if (reply.answer.getLong(offset + 1) != 0) {
        parts.add(
            part(reply, offset, "log", reply.answer.getLong(offset + 1 + Long.BYTES), startNanos));
        parts.add(
            part(
                reply,
                offset,
                "apply",
                reply.answer.getLong(offset + 1 + 2 * Long.BYTES),
                startNanos));
      }
    }
    parts.sort(Comparator.comparing(Part::from).thenComparing(Part::node));
    return parts;
  }

  private static Part part(Reply reply, int offset, String work, long endNanos, long startNanos) {
    long appended = reply.answer.getLong(offset + 1);
    long until = endNanos == 0 ? reply.answer.getLong(0) : endNanos;
    return new Part(
        reply.replica,
        reply.answer.get(offset) == 1,
        work,
        endNanos != 0,
        Duration.ofNanos(Math.max(0, appended - reply.aheadNanos - startNanos)),
        Duration.ofNanos(Math.max(0, until - appended)));
  }
}
