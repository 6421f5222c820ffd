package dev.dcore.kernel.internal.store.queue;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.store.NamedRules;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.QueuedJob;
import dev.dcore.kernel.store.StateWriter;
import java.util.List;
import java.util.OptionalLong;

/// Keeps the jobs that share a key in order. Only the *first* job of a key is in the order index of
/// [QueueState], where it is taken, delayed or dead like any other job. The rest are *held back* in
/// an index that no take reads. Neither the number of keys nor the backlog of one key therefore
/// affects the cost of a command.
///
/// ```text
/// key                            value
/// k queue 00 key 00              empty. Present while the key has a first job
/// b queue 00 key 00 number:8     empty. A job that is held back
/// w queue 00 key 00              until:8, the end of the visibility timeout of a job that was
///                                deleted while it ran. No job of the key starts before that time
/// ```
///
/// These keys exist only from command version 8 on.
final class JobKeys {
  private static final byte FIRST = 'k';
  private static final byte HELD_BACK = 'b';
  private static final byte WAIT = 'w';
  private static final byte[] EMPTY = {};

  /// The most waits that one command examines. A command adds at most half as many.
  private static final int SWEPT_MAX = 2 * QueueState.CHANGED_MAX;

  private final StateWriter state;

  JobKeys(StateWriter state) {
    this.state = state;
  }

  /// Returns the common prefix of the entries of a queue's held-back jobs.
  static byte[] heldBack(String queue) {
    return NamedRules.keys(HELD_BACK, queue);
  }

  /// Returns the number of the job that an entry of either index refers to.
  static long number(Entry indexed) {
    return Bytes.getLong(indexed.key(), indexed.key().length - Long.BYTES);
  }

  private static byte[] key(byte kind, String queue, String key) {
    return Bytes.joined(NamedRules.keys(kind, queue), Bytes.utf8(key), new byte[1]);
  }

  private static byte[] place(String queue, String key, long number) {
    return Bytes.joined(key(HELD_BACK, queue, key), Bytes.ofLong(number));
  }

  /// Adds a job as the last one of its key.
  ///
  /// @return whether it is also the first
  boolean add(String queue, String key, long number) {
    byte[] first = key(FIRST, queue, key);
    boolean isFirst = state.get(first) == null;
    var _ = state.overwrite(isFirst ? first : place(queue, key, number), EMPTY);
    return isFirst;
  }

  /// Removes a job.
  ///
  /// @return the number of the job that takes its place as the first of the key, if any
  OptionalLong remove(String queue, QueuedJob job) {
    if (job.heldBack()) {
      Invariant.check(
          state.erase(place(queue, job.key(), job.number())), "a held-back job is not indexed");
      return OptionalLong.empty();
    }
    KeyRange rest = KeyRange.ofPrefix(key(HELD_BACK, queue, job.key()));
    List<Entry> next = state.list(rest, 1, Order.ASCENDING);
    byte[] erased = next.isEmpty() ? key(FIRST, queue, job.key()) : next.getFirst().key();
    Invariant.check(state.erase(erased), "the first job of a key is not recorded");
    return next.isEmpty() ? OptionalLong.empty() : OptionalLong.of(number(next.getFirst()));
  }

  /// Returns the earliest time at which the key's next job may start.
  long freeFromNanos(String queue, String key) {
    byte[] until = state.get(key(WAIT, queue, key));
    return Math.max(state.nowNanos(), until == null ? 0 : Bytes.getLong(until, 0));
  }

  /// Reserves the keys of those jobs that are about to be deleted while they run. A worker learns
  /// of a deletion only from its next extension, and its job must not overlap the key's next one.
  void waitForWorkers(String queue, List<QueuedJob> deleted) {
    long now = state.nowNanos();
    List<QueuedJob> running =
        deleted.stream()
            .filter(job -> job.hasKey() && job.state(now) == QueuedJob.State.TAKEN)
            .toList();
    if (!running.isEmpty()) {
      forgetExpiredWaits();
    }
    for (QueuedJob job : running) {
      var _ = state.overwrite(key(WAIT, queue, job.key()), Bytes.ofLong(job.dueNanos()));
    }
  }

  private void forgetExpiredWaits() {
    KeyRange waits = KeyRange.ofPrefix(new byte[] {WAIT});
    for (Entry each : state.list(waits, SWEPT_MAX, Order.ASCENDING)) {
      if (Bytes.getLong(each.value(), 0) <= state.nowNanos()) {
        boolean _ = state.erase(each.key());
      }
    }
  }

  /// Ends the wait for the worker of a deleted job, at a user's request.
  void endWait(String queue, String key) {
    boolean _ = state.erase(key(WAIT, queue, key));
  }
}
