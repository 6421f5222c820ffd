package dev.dcore.node.internal.coordination.schedules;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import org.jspecify.annotations.Nullable;

/// Says when a task runs. A "tick" is a time that a cron expression matches.
public sealed interface Schedule {
  /// A parsed cron expression. Spring's methods keep Spring's own dialect.
  @FunctionalInterface
  interface Ticks {
    /// Returns the first tick after the given time, or null if there is none.
    @Nullable ZonedDateTime next(ZonedDateTime after);
  }

  /// A cron schedule.
  ///
  /// @param zone null for the time zone of the scheduler's clock
  record Cron(Ticks expression, @Nullable ZoneId zone) implements Schedule {
    /// The scheduler waits on the monotonic clock, so it calls the method early if the wall clock
    /// is set back. Such a call is attributed to the upcoming tick if it is early by at most `1 /
    /// EARLY_FRACTION` of the interval between ticks.
    private static final int EARLY_FRACTION = 10;

    /// The maximum time by which a call may be early and still count for the upcoming tick. It
    /// exceeds any normal clock correction.
    private static final Duration EARLY_MAX = Duration.ofMinutes(1);

    /// How far back to search for a tick. This exceeds the longest cron interval: February 29 falls
    /// on a given weekday every 28 or 40 years.
    private static final Duration INTERVAL_MAX = Duration.ofDays(100 * 365);

    /// Returns the tick for which the scheduler is calling the method, which Spring does not
    /// report. All instances of the application must compute the same tick, although their
    /// schedulers fire at slightly different times.
    ///
    /// The result is normally the most recent tick. It is the upcoming tick only if the call is
    /// early: no tick has passed since `planned`, and the next tick is very close.
    ///
    /// @param planned the time at which the scheduler queued this call
    public Instant tickOfCall(Instant planned, Clock clock) {
      ZonedDateTime now = local(clock.instant(), clock);
      Instant last = latest(now);
      ZonedDateTime next = expression.next(now);
      if (last == null || next == null || last.isAfter(planned)) {
        return last == null ? now.toInstant() : last;
      }
      Duration early = Duration.between(now, next);
      Duration interval = Duration.between(last, next.toInstant());
      boolean isEarly =
          early.compareTo(EARLY_MAX) <= 0
              && early.compareTo(interval.dividedBy(EARLY_FRACTION)) <= 0;
      return isEarly ? next.toInstant() : last;
    }

    boolean hasTick(Instant time, Clock clock) {
      ZonedDateTime next = expression.next(local(time.minusSeconds(1), clock));
      return next != null && next.toInstant().equals(time);
    }

    /// Returns the latest tick up to now.
    @Nullable Instant latest(Clock clock) {
      return latest(local(clock.instant(), clock));
    }

    /// Returns the latest tick up to `now`, or null. A cron expression can only search forward, so
    /// the search starts in the past, twice as far back with each attempt.
    @Nullable Instant latest(ZonedDateTime now) {
      Instant last = null;
      for (long lookbackSeconds = 1;
          last == null && lookbackSeconds < INTERVAL_MAX.toSeconds();
          lookbackSeconds *= 2) {
        ZonedDateTime tick = expression.next(now.minusSeconds(lookbackSeconds));
        for (; tick != null && !tick.isAfter(now); tick = expression.next(tick)) {
          last = tick.toInstant();
        }
      }
      return last;
    }

    private ZonedDateTime local(Instant time, Clock clock) {
      return time.atZone(zone == null ? clock.getZone() : zone);
    }
  }

  /// A `fixedRate` or `fixedDelay` schedule.
  ///
  /// @param period the rate or delay, or zero if there is only an `initialDelay`
  /// @param fromEnd whether the period starts at the end of a run, as with `fixedDelay`
  record Periodic(Duration period, boolean fromEnd) implements Schedule {
    /// Returns when the next run is due, given when the last run was due, began and ended.
    ///
    /// A fixed rate is measured from `due`, so that it does not drift. If the last run was at least
    /// a whole period late, the rate is measured from `began` instead.
    Instant next(Instant due, Instant began, Instant ended) {
      if (fromEnd) {
        return ended.plus(period);
      }
      Instant regular = due.plus(period);
      return regular.isAfter(began) ? regular : began.plus(period);
    }
  }
}
