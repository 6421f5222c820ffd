package dev.dcore.etcd;

import java.time.Duration;

/// Lets the port refuse the calls that the store would refuse. The store's own refusal costs almost
/// as much as a success, because the call is first decoded, authorized, queued and audited.
///
/// When the store refuses a call, the number of open calls becomes a limit. That limit grows slowly
/// until the store refuses again, and lapses if it does not. Confined to the event loop.
final class StoreBacklog {
  /// So few calls are never a backlog.
  static final int LIMIT_MIN = 32;

  /// Under a steady overload, the store still refuses one call for this many answers.
  private static final int ANSWERS_PER_STEP = 16;

  private static final long LAPSE_NANOS = Duration.ofSeconds(2).toNanos();

  private int open;
  private int openAtRefusal;
  private long answersSinceRefusal;
  private long refusedNanos;

  /// The timeout of the last refused call, or 0. Much more patient calls are not limited.
  private long refusedTimeoutNanos;

  boolean admits(long nowNanos, long timeoutNanos) {
    return open < Math.max(LIMIT_MIN, openAtRefusal) + answersSinceRefusal / ANSWERS_PER_STEP
        || timeoutNanos / 2 >= refusedTimeoutNanos
        || nowNanos - refusedNanos > LAPSE_NANOS;
  }

  void onBegun() {
    open++;
  }

  void onAnswered() {
    open--;
    answersSinceRefusal++;
  }

  void onRefused(long nowNanos, long timeoutNanos) {
    openAtRefusal = --open;
    answersSinceRefusal = 0;
    refusedNanos = nowNanos;
    refusedTimeoutNanos = timeoutNanos;
  }
}
