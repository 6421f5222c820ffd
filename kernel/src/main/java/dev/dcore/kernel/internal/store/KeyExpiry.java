package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.store.mvcc.KvLayout;
import dev.dcore.kernel.internal.store.mvcc.LeaseKind;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Expires the keys to which a [StoreTransaction] has given a time to live. Such a key has a
/// deadline in logical time in place of a lease id ([LeaseKind#DEADLINE]), so the attachments of
/// all these keys form an index by deadline. The static methods are the replicated rules. An
/// instance is the timer of one leader.
///
/// Invariants:
///
/// - No key expires early. Each replica checks the deadline against the time in the log entry, and
///   logical time never runs faster than the leaders' clocks.
/// - The leader's memory and the time to take over do not depend on the number of keys.
/// - A backlog delays other commands by one batch: the leader proposes the next batch once the last
///   one is applied, or seems lost.
final class KeyExpiry {
  /// Deadlines are rounded up to this, so that a stream of keys costs ten commands a second.
  private static final long STEP_NANOS = 100_000_000;

  /// Added to each deadline, so that it does not look like the id of a lease that a store assigns.
  private static final long FIRST_ID = 1L << 61;

  /// A batch ends after this many bytes of values, which all enter the history and the watches.
  private static final int BATCH_BYTES = 1 << 20;

  private static final KeyRange INDEX = LeaseKind.DEADLINE.attachments();

  private StateHistory state;

  /// The logical time minus the local time. It errs low, by the latency of a commit.
  private long offsetNanos;

  /// The key of the index record with the earliest deadline, or null if the index is empty.
  private byte @Nullable [] first;

  /// The local time before which a proposed batch is still expected to be applied.
  private long retryNanos = Long.MIN_VALUE;

  KeyExpiry(long nowNanos, StateHistory state) {
    this.state = state;
    this.offsetNanos = state.nowNanos() - nowNanos;
    this.first = readFirst();
  }

  /// Returns what a key that is written now stores in place of a lease id.
  static long idFor(long ttlNanos, StateWriter state) {
    return FIRST_ID + Math.ceilDiv(state.nowNanos() + ttlNanos, STEP_NANOS);
  }

  private static long deadlineOf(byte[] indexKey) {
    return (LeaseKind.idOf(indexKey) - FIRST_ID) * STEP_NANOS;
  }

  static boolean isIn(byte[] command) {
    return command.length == 1 && command[0] == KvMessages.EXPIRE_KEYS;
  }

  /// Deletes one batch of the keys whose deadline has passed.
  static KvAnswer apply(StateWriter state) {
    List<Entry> batch = new ArrayList<>();
    long bytes = 0;
    for (Entry each : state.list(INDEX, KvMutation.PART_KEYS, Order.ASCENDING)) {
      if (deadlineOf(each.key()) > state.nowNanos() || bytes >= BATCH_BYTES) {
        break;
      }
      byte[] key = KvLayout.data(KvLayout.keyOfAttached(each.key()));
      batch.add(Invariant.present(state.entry(key), "a key with a deadline must exist"));
      bytes += batch.getLast().value().length;
    }
    return new KvState(state).delete(batch);
  }

  void onApplied(long nowNanos, List<Entry> written) {
    state = state.latest();
    offsetNanos = Math.max(offsetNanos, state.nowNanos() - nowNanos);
    for (Entry entry : written) {
      byte[] key = entry.key();
      if (entry.tombstone() && Arrays.equals(key, first)) {
        first = readFirst();
        retryNanos = Long.MIN_VALUE;
      } else if (!entry.tombstone()
          && INDEX.contains(key)
          && (first == null || Arrays.compareUnsigned(key, first) < 0)) {
        first = key;
      }
    }
  }

  /// Returns the earliest deadline in logical time, or [Companion#NEVER].
  long awaitedNanos() {
    return first == null ? Companion.NEVER : deadlineOf(first);
  }

  /// Returns the local time at which to propose the [#next] batch, or [Companion#NEVER].
  long dueNanos() {
    return first == null ? Companion.NEVER : Math.max(retryNanos, awaitedNanos() - offsetNanos);
  }

  boolean isDue(long nowNanos) {
    return first != null && dueNanos() <= nowNanos;
  }

  byte[] next(long nowNanos) {
    retryNanos = nowNanos + KvCompanion.EXPIRY_RETRY_NANOS;
    return new byte[] {KvMessages.EXPIRE_KEYS};
  }

  private byte @Nullable [] readFirst() {
    List<Entry> found = state.list(INDEX, 1, Order.ASCENDING);
    return found.isEmpty() ? null : found.getFirst().key();
  }
}
