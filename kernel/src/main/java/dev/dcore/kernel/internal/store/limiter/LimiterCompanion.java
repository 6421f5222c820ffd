package dev.dcore.kernel.internal.store.limiter;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages.Peek;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages.Status;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.UnknownQuery;
import java.util.Arrays;
import java.util.List;

/// The leader's part of the [LimiterMachine]. It proposes sweeps, and answers queries as of the
/// current time, which the state of an idle store lacks.
final class LimiterCompanion implements Companion {
  /// The delay before a sweep is proposed again, in case the last proposal was lost.
  private static final long RETRY_NANOS = 1_000_000_000;

  /// A lower bound on how far the logical time is ahead of this node's clock.
  private long clockOffsetNanos;

  /// This node's time when the last entry was applied.
  private long appliedNanos;

  /// The logical time of the next sweep.
  private long sweepNanos = NEVER;

  @Override
  public void lead(long nowNanos, StateHistory state) {
    appliedNanos = nowNanos;
    clockOffsetNanos = state.nowNanos() - nowNanos;
    sweepNanos = LimiterMachine.nextSweepNanos(state);
  }

  @Override
  public void applied(long nowNanos, Applied applied) {
    appliedNanos = nowNanos;
    if (applied instanceof Applied.Executed executed) {
      for (Entry each : executed.written()) {
        if (Arrays.equals(each.key(), LimiterMachine.NEXT_SWEEP)) {
          sweepNanos = each.tombstone() ? NEVER : Bytes.getLong(each.value(), 0);
        }
      }
    }
  }

  @Override
  public long deadlineNanos() {
    return sweepNanos == NEVER ? NEVER : Math.max(appliedNanos, sweepNanos - clockOffsetNanos);
  }

  @Override
  public List<byte[]> due(long nowNanos, int max) {
    if (max < 1 || nowNanos < deadlineNanos()) {
      return List.of();
    }
    sweepNanos = nowNanos + clockOffsetNanos + RETRY_NANOS;
    return List.of(LimiterMessages.COMMANDS.encode(new LimiterMessages.Sweep()));
  }

  /// Makes an idle leader log the time, so that a failover loses little of a slow refill.
  @Override
  public long awaitedNanos(StateHistory state) {
    return sweepNanos > state.nowNanos() ? sweepNanos : NEVER;
  }

  @Override
  public byte[] askedAsLeader(long nowNanos, byte[] question, StateHistory state)
      throws UnknownQuery {
    Peek peek =
        LimiterMessages.QUESTIONS.decodeOrThrow(question, "a limiter query", UnknownQuery::new);
    String problem = LimiterMachine.problem(peek.name(), peek.declared());
    if (!problem.isEmpty()) {
      throw new UnknownQuery(ErrorCode.INVALID_ARGUMENT, problem);
    }
    clockOffsetNanos = Math.max(clockOffsetNanos, state.nowNanos() - appliedNanos);
    long now = nowNanos + clockOffsetNanos;
    Limiter limiter = Limiter.find(state, peek.name(), peek.declared(), now);
    return LimiterMessages.ANSWERS.encode(
        limiter == null ? Status.UNKNOWN : limiter.status(now, 0, 0));
  }
}
