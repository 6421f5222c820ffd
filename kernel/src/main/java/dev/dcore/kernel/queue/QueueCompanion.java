package dev.dcore.kernel.queue;

import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.NamedRules;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.UnknownQuery;
import dev.dcore.kernel.store.WakingCompanion;

/// Tells workers that wait at this replica when a job may be due. A watch names a queue.
///
/// The state knows the time of its last entry only. So while this node leads it answers questions
/// about queues with the time that has passed since: else a job would seem to be with its worker
/// for as long as there are no writes.
final class QueueCompanion extends WakingCompanion {
  /// Time of this node at the last entry.
  private long appliedNanos;

  @Override
  protected byte[] watched(String queue) {
    return NamedRules.keys(QueueState.ORDER, queue);
  }

  @Override
  protected long dueNanos(Entry order) {
    QueueState.Place place = QueueState.Place.of(order.key());
    return place.last() ? NEVER : place.dueNanos();
  }

  @Override
  public void lead(long nowNanos, StateHistory state) {
    appliedNanos = nowNanos;
  }

  @Override
  public void applied(long nowNanos, Applied applied) {
    appliedNanos = nowNanos;
    super.applied(nowNanos, applied);
  }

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
