package dev.dcore.kernel.internal.base.limits;

import java.time.Duration;
import java.util.Arrays;

/// Decides which calls of a FIFO queue to shed. Under overload, such a queue sends each call just
/// before its deadline, so the server works at full speed and no call succeeds (Bronson et al.,
/// "Metastable failures in distributed systems", HotOS 2021).
///
/// A long queue may also be a batch that will finish in time. Shedding therefore begins only when
/// calls fail anyway, and ends soon after the last refusal. Meanwhile, a call is refused on arrival
/// if the calls ahead of it would use up its time, at the measured rate of answers.
///
/// Callers that cancel have a deadline that the queue was not told. It is learnt once most answers
/// go to such callers. A *round* is the time in which one window of calls is answered.
///
/// Not thread-safe.
public final class Admission {
  /// The reason that a refused caller gets.
  public static final String REFUSAL =
      "the store has more calls than it can answer in time: retry with backoff";

  /// With fewer calls ahead, a call is late because of the server's latency, which shedding cannot
  /// help.
  static final int BACKLOG_MIN = 32;

  /// A shorter round would measure a burst of answers instead of their rate.
  private static final long ROUND_NANOS_MIN = Duration.ofMillis(250).toNanos();

  /// Shedding ends, and measurements expire, after this long without a reason to keep them.
  private static final long CALM_NANOS = Duration.ofSeconds(2).toNanos();

  /// One cancelled batch wastes at most one window, and says nothing about later callers.
  private static final int WASTED_ROUNDS_MIN = 2;

  /// Very impatient callers must not make the queue too short to keep the server busy.
  private static final long PATIENCE_NANOS_MIN = Duration.ofMillis(250).toNanos();

  private static final long PATIENCE_NANOS_MAX = Duration.ofHours(1).toNanos();

  private static final long NEVER = Long.MIN_VALUE;

  /// The time per answer in the last three rounds. Their median ignores a single stall.
  private final long[] costsNanos = new long[3];

  private long costNanos;

  // The current round.
  private long roundBeganNanos = NEVER;
  private int roundSize;
  private int answers;
  private int wasted;
  private long wastedWaitsNanos;

  private int wastedRounds;

  /// When the backlog fell below [#BACKLOG_MIN], or `NEVER` if it has grown again.
  private long shortSinceNanos = NEVER;

  private long shedsUntilNanos = NEVER;

  /// The longest timeout that has been missed. Calls with a much longer one are not affected.
  private long missedTimeoutNanos;

  /// How long callers wait before they cancel, or `Long.MAX_VALUE` if few do.
  private long patienceNanos = Long.MAX_VALUE;

  /// Returns whether a new call may join the queue.
  ///
  /// @param ahead the calls that are queued or in flight
  public boolean admits(long nowNanos, int ahead, long timeoutNanos) {
    return !sheds(nowNanos, timeoutNanos)
        || fits(nowNanos, ahead, Math.min(timeoutNanos, patienceNanos) / 5 * 3, 0);
  }

  /// Returns whether a call that has waited in the queue is still worth sending.
  public boolean maySend(long nowNanos, int inFlight, long waitedNanos, long timeoutNanos) {
    return waitedNanos == 0
        || (sheds(nowNanos, timeoutNanos)
            ? fits(
                nowNanos, inFlight, Math.min(timeoutNanos, patienceNanos) / 4 * 3 - waitedNanos, 0)
            : fits(nowNanos, inFlight, timeoutNanos - waitedNanos, timeoutNanos));
  }

  /// Records that a call has timed out behind this many others.
  public void onExpired(long nowNanos, int ahead, long timeoutNanos) {
    boolean _ = fits(nowNanos, ahead, timeoutNanos / 2, timeoutNanos);
  }

  /// Records an answer.
  ///
  /// @param leftAfterNanos how long its caller waited before it cancelled, or -1 if it still waits
  public void onAnswered(long nowNanos, int backlog, int inFlight, long leftAfterNanos) {
    if (shortSinceNanos != NEVER && nowNanos - shortSinceNanos > CALM_NANOS) {
      reset();
    }
    if (backlog >= BACKLOG_MIN) {
      shortSinceNanos = NEVER;
    } else if (shortSinceNanos == NEVER) {
      shortSinceNanos = nowNanos;
    }
    if (roundBeganNanos == NEVER) {
      beginRound(backlog >= BACKLOG_MIN ? nowNanos : NEVER, inFlight);
      return;
    }
    answers++;
    if (leftAfterNanos >= 0) {
      wasted++;
      wastedWaitsNanos += leftAfterNanos;
    }
    if (answers >= roundSize && nowNanos - roundBeganNanos >= ROUND_NANOS_MIN) {
      endRound(nowNanos);
      beginRound(nowNanos, inFlight);
    }
  }

  /// Forgets the measured rate, because the server has changed or was unreachable.
  public void reset() {
    Arrays.fill(costsNanos, 0);
    costNanos = 0;
    roundBeganNanos = NEVER;
    shortSinceNanos = NEVER;
    wastedRounds = 0;
  }

  private void beginRound(long nowNanos, int inFlight) {
    roundBeganNanos = nowNanos;
    roundSize = inFlight;
    answers = 0;
    wasted = 0;
    wastedWaitsNanos = 0;
  }

  private void endRound(long nowNanos) {
    System.arraycopy(costsNanos, 0, costsNanos, 1, 2);
    costsNanos[0] = (nowNanos - roundBeganNanos) / answers;
    costNanos = Arrays.stream(costsNanos).sorted().toArray()[1];
    wastedRounds = 2 * wasted > answers ? wastedRounds + 1 : 0;
    boolean learnt = nowNanos < shedsUntilNanos && patienceNanos < PATIENCE_NANOS_MAX;
    if (wastedRounds >= WASTED_ROUNDS_MIN || (learnt && 10 * wasted > answers)) {
      // The callers' real timeouts are unknown, so this concerns every call that has one.
      shed(nowNanos, Long.MAX_VALUE / 8);
      patienceNanos = Math.max(PATIENCE_NANOS_MIN, wastedWaitsNanos / wasted);
    } else if (learnt) {
      // Only a longer queue can show whether the impatient callers are still there.
      patienceNanos += patienceNanos / 16;
    }
  }

  private boolean sheds(long nowNanos, long timeoutNanos) {
    return nowNanos < shedsUntilNanos && timeoutNanos / 2 < missedTimeoutNanos;
  }

  /// Returns whether the calls ahead leave time for an answer. If not, shedding begins or
  /// continues.
  private boolean fits(long nowNanos, int ahead, long availableNanos, long missedNanos) {
    boolean fits = ahead < BACKLOG_MIN || costNanos == 0 || ahead * costNanos <= availableNanos;
    if (!fits) {
      shed(nowNanos, missedNanos);
    }
    return fits;
  }

  private void shed(long nowNanos, long timeoutNanos) {
    if (nowNanos >= shedsUntilNanos) {
      missedTimeoutNanos = 0;
      patienceNanos = Long.MAX_VALUE;
    }
    shedsUntilNanos = nowNanos + CALM_NANOS;
    missedTimeoutNanos = Math.max(missedTimeoutNanos, timeoutNanos);
  }
}
