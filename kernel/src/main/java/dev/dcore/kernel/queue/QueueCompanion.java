package dev.dcore.kernel.queue;

import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.NamedRules;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.UnknownQuery;
import dev.dcore.kernel.store.WakingCompanion;

/// Wakes waiting workers and answers the leader's queries for the [QueueMachine]. This work is
/// local to one replica, and is not replicated. Workers watch a queue through this replica, and are
/// woken when a job in that queue may have become due.
///
/// The replicated clock advances only when a log entry is applied. When the leader answers a query,
/// this class therefore adds the time elapsed since the last entry. Otherwise a job whose
/// visibility timeout has expired would still appear to be held by its worker until the next write.
final class QueueCompanion extends WakingCompanion {
  /// This node's time when the last entry was applied.
  private long appliedNanos;

  /// Returns the key prefix of the queue's order index, which lists its jobs in delivery order.
  @Override
  protected byte[] watched(String queue) {
    return NamedRules.keys(QueueState.ORDER, queue);
  }

  @Override
  protected long dueNanos(Entry indexEntry) {
    QueueState.Place place = QueueState.Place.of(indexEntry.key());
    // A job that has had its last attempt is never delivered again.
    return place.noAttemptsLeft() ? NEVER : place.dueNanos();
  }

  /// Called when this replica becomes the leader.
  @Override
  public void lead(long nowNanos, StateHistory state) {
    appliedNanos = nowNanos;
  }

  @Override
  public void applied(long nowNanos, Applied applied) {
    appliedNanos = nowNanos;
    super.applied(nowNanos, applied);
  }

  /// Returns when the next job becomes due, by the replicated clock.
  @Override
  public long awaitedNanos(StateHistory state) {
    return QueueState.nextDueNanos(state);
  }

  @Override
  public byte[] askedAsLeader(long nowNanos, byte[] question, StateHistory state)
      throws UnknownQuery {
    return QueueMachine.answer(question, state, state.nowNanos() + nowNanos - appliedNanos);
  }
}
