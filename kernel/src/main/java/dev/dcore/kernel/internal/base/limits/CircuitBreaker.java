package dev.dcore.kernel.internal.base.limits;

/// Stops sending requests to a target that does not respond (Nygard, *Release It!*). The breaker
/// opens after a number of consecutive failures, or when other nodes suspect the target. After a
/// cooldown it is half open: it allows one trial request, whose outcome closes or reopens it.
///
/// ```text
///   CLOSED --failures or suspicion--> OPEN --cooldown--> HALF OPEN --success--> CLOSED
///                                       ^------ failure -----+
/// ```
///
/// Not thread-safe.
public final class CircuitBreaker {
  private final int failuresMax;
  private final long cooldownNanos;
  private int failures;
  private boolean open;
  private boolean halfOpen;
  private long cooldownEndNanos;

  /// Creates a closed breaker.
  ///
  /// @param failuresMax the number of consecutive failures that open the breaker
  /// @param cooldownNanos the cooldown before a trial request is allowed
  public CircuitBreaker(int failuresMax, long cooldownNanos) {
    if (failuresMax < 1 || cooldownNanos < 0) {
      throw new IllegalArgumentException(
          "failuresMax must be positive, and cooldownNanos at least 0");
    }
    this.failuresMax = failuresMax;
    this.cooldownNanos = cooldownNanos;
  }

  /// Returns whether a request may be sent now. If so, the caller must report its outcome with
  /// [#succeeded] or [#failed]. The first call after the cooldown makes the breaker half open, and
  /// uses up the one trial request.
  public boolean allows(long nowNanos) {
    if (!open) {
      return true;
    }
    boolean allowsTrial = !halfOpen && nowNanos - cooldownEndNanos >= 0;
    halfOpen |= allowsTrial;
    return allowsTrial;
  }

  /// Records that the target responded, even if with an error.
  public void succeeded() {
    failures = 0;
    open = false;
    halfOpen = false;
  }

  /// Records that the target did not respond.
  public void failed(long nowNanos) {
    failures++;
    if (halfOpen || failures >= failuresMax) {
      open(nowNanos);
    }
  }

  /// Opens the breaker immediately, because other nodes report the target as suspect or gone.
  public void accused(long nowNanos) {
    open(nowNanos);
  }

  private void open(long nowNanos) {
    open = true;
    halfOpen = false;
    cooldownEndNanos = nowNanos + cooldownNanos;
  }
}
