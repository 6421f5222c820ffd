import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.UnknownQuery;
import java.util.List;

/// Runs on the leader, and proposes sweeps of expired keys. It also answers reads with the state
/// machine's time plus the time since the last write, so a key expires on time even before its
/// sweep.
final class Sweeper implements Companion {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /// The minimum interval between sweeps, so that one log entry removes many keys.
  private static final long PAUSE_MILLIS = 100;

  /// More than a century, but small enough that adding a clock offset cannot overflow.
  private static final long DUE_MILLIS_MAX = Long.MAX_VALUE / NANOS_PER_MILLI / 2;

  private boolean leads;

  /// This node's time when the last entry was applied.
  private long appliedNanos;

  /// The state machine's time minus this node's.
  private long aheadNanos;

  /// When the next sweep is due, in the state machine's time.
  private long next = Keys.NEVER;

  private long lastMillis;

  @Override
  public void lead(long nowNanos, StateHistory state) {
    leads = true;
    appliedNanos = nowNanos;
    aheadNanos = state.nowNanos() - nowNanos;
    next = Keys.sweepAt(state);
  }

  @Override
  public void follow() {
    leads = false;
  }

  @Override
  public void applied(long nowNanos, Applied applied) {
    appliedNanos = nowNanos;
    if (leads && applied instanceof Applied.Executed executed) {
      next = Keys.sweepAt(next, executed.written());
    }
  }

  @Override
  public void restored(StateHistory state) {}

  @Override
  public long deadlineNanos() {
    if (!leads || next == Keys.NEVER) {
      return NEVER;
    }
    long dueMillis = Math.max(next, lastMillis + PAUSE_MILLIS);
    // A later time would overflow in nanoseconds.
    return dueMillis > DUE_MILLIS_MAX ? NEVER : dueMillis * NANOS_PER_MILLI - aheadNanos;
  }

  /// Makes an idle leader log the time, so that a failover does not restart a key's time to live.
  @Override
  public long awaitedNanos(StateHistory state) {
    return deadlineNanos() == NEVER
        ? NEVER
        : Math.max(state.nowNanos() + 1, next * NANOS_PER_MILLI);
  }

  @Override
  public List<byte[]> due(long nowNanos, int max) {
    if (max == 0 || nowNanos < deadlineNanos()) {
      return List.of();
    }
    lastMillis = (nowNanos + aheadNanos) / NANOS_PER_MILLI;
    return List.of(RedisMachine.SWEEP);
  }

  @Override
  public byte[] askedAsLeader(long nowNanos, byte[] question, StateHistory state)
      throws UnknownQuery {
    return RedisMachine.answer(question, state, state.nowNanos() + nowNanos - appliedNanos);
  }

  @Override
  public String watch(long watch, byte[] question, StateHistory state) throws UnknownQuery {
    throw new UnknownQuery("it cannot be watched");
  }

  @Override
  public void endWatch(long watch) {}

  @Override
  public List<Long> ready() {
    return List.of();
  }

  @Override
  public List<byte[]> take(long watch) {
    return List.of();
  }
}
