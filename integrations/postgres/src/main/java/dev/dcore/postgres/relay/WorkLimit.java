package dev.dcore.postgres.relay;

import dev.dcore.postgres.server.Backend;
import dev.dcore.sim.machines.RealServer;

/// Ends a session's endless statements. Work costs about as much real time as virtual time, so a
/// statement that exceeds the limit is throttled. That lets a long timeout or a cancellation arrive
/// cheaply. If neither does, the run fails.
final class WorkLimit {
  /// Enough for 500 million rows to pass a plan's nodes, or for 1.6 GB of temporary files.
  private static final long WORK_MICROS_MAX = 20_000_000;

  /// After this much work a statement is logged, because the run's real time may expire first.
  private static final long LOGGED_MICROS = 20_000;

  /// The pause after each turn of a throttled statement.
  private static final long PAUSE_MICROS = 1_000_000;

  /// Ten minutes, which is longer than clients' usual timeouts.
  private static final int PAUSES_MAX = 600;

  private final RealServer realServer;
  private final Transcript transcript;
  private long workMicros;
  private int pauses;

  WorkLimit(RealServer realServer, Transcript transcript) {
    this.realServer = realServer;
    this.transcript = transcript;
  }

  /// Accounts for a turn, and returns how long the backend must pause before it continues to work.
  long pauseMicrosAfter(Backend.Result turn) {
    if (workMicros < LOGGED_MICROS && workMicros + turn.workMicros() >= LOGGED_MICROS) {
      transcript.onLongWork();
    }
    workMicros += turn.workMicros();
    return switch (turn.state()) {
      case READING, SLEEPING, EXITED -> {
        workMicros = 0;
        pauses = 0;
        yield 0;
      }
      case LOCKED -> 0;
      case RUNNABLE, WORKING -> workMicros > WORK_MICROS_MAX ? throttle(turn) : 0;
      case SPINNING -> onSpinning();
    };
  }

  private long throttle(Backend.Result turn) {
    realServer.warn("a statement seems endless, and is slowed down: " + transcript.runningSql());
    if (++pauses > PAUSES_MAX && turn.deadlineMicros() == Long.MAX_VALUE) {
      fail();
    }
    return PAUSE_MICROS;
  }

  /// Each such turn takes seconds of real time, so a backend that spins cannot be throttled. Its
  /// pauses double instead.
  private long onSpinning() {
    realServer.warn(
        "a statement computes for seconds within one row, so the run may not be repeatable: "
            + transcript.runningSql());
    if (pauses > PAUSES_MAX) {
      fail();
    }
    pauses = Math.max(2, 2 * pauses);
    return pauses * PAUSE_MICROS;
  }

  private void fail() {
    realServer.fail("a statement does not end, and nothing cancels it: " + transcript.runningSql());
  }
}
