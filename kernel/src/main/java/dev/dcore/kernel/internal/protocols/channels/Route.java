package dev.dcore.kernel.internal.protocols.channels;

import java.util.Comparator;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The state that the [Outbox] keeps for one receiver and channel. The messages of a route are
/// numbered, and the receiver handles them in order.
///
/// Messages are sent in requests called *shipments*. The receiver answers each with a *receipt*,
/// which says how far it has got. A message that the sender gives up on becomes a *dead letter*.
final class Route {
  record Name(String channel, String to) {}

  /// A batch of pending messages that is stored under one key.
  static final class Batch {
    static final Comparator<Batch> BY_DUE =
        Comparator.<Batch>comparingLong(batch -> batch.dueNanos)
            .thenComparingLong(batch -> batch.key);

    final Route route;

    /// The number under which the batch is stored on disk. It is no greater than the number of the
    /// batch's first message.
    final long key;

    // The number of the batch's last message.
    final long last;
    // The time at which the batch's messages expire.
    long dueNanos;
    // Whether they expire early, because their receiver was written off.
    boolean writtenOff;
    final int bytes;

    /// The number of the first pending message. Earlier ones were handled or are dead letters.
    long next;

    Batch(Route route, long key, StoredBatch messages, long startNanos) {
      this.route = route;
      this.key = key;
      this.last = messages.items().getLast().number();
      this.dueNanos = startNanos + messages.timeoutNanos();
      this.bytes = messages.bytes();
      this.next = messages.items().getFirst().number();
    }
  }

  final Name name;

  /// The pending batches, by key.
  final NavigableMap<Long, Batch> waiting = new TreeMap<>();

  /// The numbers of the dead letters whose fate is unknown: the receiver may have handled them.
  final TreeSet<Long> unsure = new TreeSet<>();

  /// The total size of the route's dead letters.
  long deadBytes;

  /// Number of writes that must become durable before the route sends again. For example, a dead
  /// letter must be saved before a later message is sent. Receipts are cumulative, so after a crash
  /// an unsaved dead letter would be mistaken for a handled message.
  int pendingWrites;

  /// The number of the last message that was sent.
  long sent;

  /// The highest message number that may have been sent, including before a restart.
  long highest;

  /// Whether the route's limit has been removed since this node started. The limit is stored on
  /// disk, and is the highest message number that may have been sent. It must therefore be removed
  /// before new messages are sent; see [OutboxKeys].
  boolean limitLifted;

  /// Reveals files that predate a dead letter, which a cumulative receipt would report as handled.
  /// A dead letter makes the generation odd, and it rises to an even number before further messages
  /// are sent. Both steps are saved first, so the receiver reports a higher generation only if the
  /// files are an older copy. That copy's own dead letters cannot hide the difference, because the
  /// second step follows a receipt.
  long generation;

  /// Normally 0. If a receipt reveals that the sender's files are an older copy, this is the last
  /// number that the receiver has handled. It may have skipped messages up to that number, and
  /// would drop new ones as duplicates.
  long reused;

  boolean inFlight;

  /// Whether the receiver's progress is unknown. That is the case before the first receipt, after a
  /// receipt fails to arrive, and while the receiver is busy. The next shipment then carries no
  /// messages, and only asks for a receipt.
  boolean needsProbe = true;

  boolean backingOff;
  int failedShipments;

  /// How many times handlers have failed on the first pending message.
  int failures;

  /// Rate-limits trace events: new dead letters are not traced before this time.
  long nextTraceNanos = Long.MIN_VALUE;

  /// Why the last shipment was not fully handled, or null.
  @Nullable String lastError;

  Route(Name name, long sentBefore, long generation) {
    this.name = name;
    this.highest = sentBefore;
    this.generation = generation;
  }

  boolean isUnused() {
    return waiting.isEmpty() && deadBytes == 0 && pendingWrites == 0 && !inFlight;
  }

  /// Returns the number of the first pending message, or 0 if none is pending.
  long next() {
    return waiting.isEmpty() ? 0 : waiting.firstEntry().getValue().next;
  }

  /// Counts the pending messages that are ahead of the one with this number.
  long messagesAhead(Batch batch, long number) {
    long messagesAhead = number - batch.next;
    for (Batch earlier : waiting.headMap(batch.key).values()) {
      messagesAhead += earlier.last + 1 - earlier.next;
    }
    return messagesAhead;
  }
}
