package dev.dcore.etcd;

import java.time.Duration;

/// Limits the open calls under overload, so that the port refuses the excess. The store's own
/// refusal costs almost as much as a success, and a call that misses its deadline costs more.
///
/// The limit works like TCP's congestion window. A failure halves it, once for all the calls that
/// were open together. It grows quickly while answers are prompt, and slowly otherwise. Late
/// answers take that growth back, but no more, since a slow store answers late at any limit. It
/// lapses only when the port has stopped shedding, or the same overload would fill the queues
/// again. Confined to the event loop.
final class StoreBacklog {
  /// So few calls are never a backlog.
  static final int LIMIT_MIN = 32;

  // Shares of the timeout. Calls without one are judged as if they had PATIENCE_NANOS.
  private static final double PROMPT = 0.2;
  private static final double LATE = 0.4;
  private static final long PATIENCE_NANOS = Duration.ofSeconds(5).toNanos();

  // What one answer adds to the limit, or takes from it.
  private static final double LARGE_STEP = 1.0 / 3;
  private static final double SMALL_STEP = 1.0 / 32;

  private static final long LAPSE_NANOS = Duration.ofSeconds(2).toNanos();

  private int open;
  private double limit;
  private double halvedLimit;
  private long halvedNanos;
  private long shedNanos;

  /// The timeout of the last call that failed, or 0 without a limit. Much more patient calls are
  /// not limited.
  private long failedTimeoutNanos;

  boolean admits(long nowNanos, long timeoutNanos) {
    return !limits(nowNanos) || open < limit || timeoutNanos / 2 >= failedTimeoutNanos;
  }

  private boolean limits(long nowNanos) {
    return failedTimeoutNanos > 0 && nowNanos - shedNanos <= LAPSE_NANOS;
  }

  /// Called when the port has refused a call, for any reason.
  void onShed(long nowNanos) {
    if (limits(nowNanos)) {
      shedNanos = nowNanos;
    }
  }

  void onBegun() {
    open++;
  }

  /// @param tookNanos the time since the call began
  void onAnswered(long tookNanos, long timeoutNanos) {
    double took = (double) tookNanos / Math.min(timeoutNanos, PATIENCE_NANOS);
    if (took > LATE) {
      limit = Math.max(halvedLimit, limit - LARGE_STEP);
    } else if (open >= limit / 2) { // Otherwise the limit is far from binding, and untested.
      limit += took <= PROMPT ? LARGE_STEP : SMALL_STEP;
    }
    open--;
  }

  /// Called instead of [#onAnswered] if the store has refused the call, or a backlog has made it
  /// miss its deadline.
  void onFailed(long nowNanos, long beganNanos, long timeoutNanos) {
    open--;
    if (!limits(nowNanos) || beganNanos - halvedNanos > 0) {
      limit = Math.max(LIMIT_MIN, (limits(nowNanos) ? Math.max(open, limit) : open) / 2.0);
      halvedLimit = limit;
      halvedNanos = nowNanos;
    }
    shedNanos = nowNanos;
    failedTimeoutNanos = timeoutNanos;
  }
}
