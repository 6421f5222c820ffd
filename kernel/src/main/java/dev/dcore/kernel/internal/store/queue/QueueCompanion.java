package dev.dcore.kernel.internal.store.queue;

import dev.dcore.kernel.internal.store.NamedRules;
import dev.dcore.kernel.internal.store.WakingCompanion;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.UnknownQuery;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Wakes waiting workers and answers the leader's queries for the [QueueMachine]. This work is
/// local to one replica, and is not replicated. Workers watch a queue through this replica, and are
/// woken when a job in that queue may have become due.
///
/// The replicated clock advances only when a log entry is applied. When the leader answers a query,
/// this class therefore adds the time elapsed since the last entry. Otherwise a job whose
/// visibility timeout has expired would still appear to be held by its worker until the next write.
///
/// The leader also proposes the sweeps of [OlderIds], as long as there are any.
final class QueueCompanion extends WakingCompanion {
  /// The pause between two rounds of sweeps, and before a lost sweep is proposed again.
  private static final long ROUND_PAUSE_NANOS = 30_000_000_000L;

  /// The pause between the sweeps of one round, which leaves the log to other commands.
  private static final long SWEEP_PAUSE_NANOS = 100_000_000;

  private boolean isLeader;
  private long nextSweepNanos = NEVER;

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
    isLeader = true;
    scheduleSweep(nowNanos, state.entry(OlderIds.HEADER));
  }

  @Override
  public void follow() {
    isLeader = false;
    nextSweepNanos = NEVER;
  }

  @Override
  public void applied(long nowNanos, Applied applied) {
    appliedNanos = nowNanos;
    super.applied(nowNanos, applied);
    if (isLeader && applied instanceof Applied.Executed executed) {
      for (Entry each : executed.written()) {
        if (Arrays.equals(each.key(), OlderIds.HEADER)) {
          scheduleSweep(nowNanos, each);
        }
      }
    }
  }

  private void scheduleSweep(long nowNanos, @Nullable Entry header) {
    if (header == null || header.tombstone()) {
      nextSweepNanos = NEVER;
    } else {
      boolean inRound = OlderIds.isSweeping(header.value());
      nextSweepNanos = nowNanos + (inRound ? SWEEP_PAUSE_NANOS : ROUND_PAUSE_NANOS);
    }
  }

  @Override
  public long deadlineNanos() {
    return nextSweepNanos;
  }

  @Override
  public List<byte[]> due(long nowNanos, int max) {
    if (max < 1 || nowNanos < nextSweepNanos) {
      return List.of();
    }
    nextSweepNanos = nowNanos + ROUND_PAUSE_NANOS;
    return List.of(OlderIds.SWEEP.clone());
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
