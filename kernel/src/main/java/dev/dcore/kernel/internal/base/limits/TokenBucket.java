package dev.dcore.kernel.internal.base.limits;

/// A token bucket, which refills at a constant rate up to its capacity. To use it as a rate
/// limiter, take a token for each request. To use it as a retry budget, add a fraction of a token
/// for each request, and take a whole token for each retry. Not thread-safe.
public final class TokenBucket {
  private static final double NANOS_PER_SECOND = 1e9;

  private final double perSecond;
  private final double capacity;
  private double tokens;
  private long lastRefillNanos;

  /// @param perSecond the refill rate, in tokens per second
  /// @param capacity the maximum number of tokens; the bucket starts full
  public TokenBucket(double perSecond, double capacity, long nowNanos) {
    if (!(perSecond >= 0) || !(capacity >= 1)) {
      throw new IllegalArgumentException(
          "the rate must be at least 0, and the capacity at least 1");
    }
    this.perSecond = perSecond;
    this.capacity = capacity;
    this.tokens = capacity;
    this.lastRefillNanos = nowNanos;
  }

  public void add(double amount) {
    tokens = Math.min(capacity, tokens + amount);
  }

  /// Takes one token, and returns whether one was available.
  public boolean take(long nowNanos) {
    add((nowNanos - lastRefillNanos) / NANOS_PER_SECOND * perSecond);
    lastRefillNanos = nowNanos;
    boolean available = tokens >= 1;
    tokens -= available ? 1 : 0;
    return available;
  }
}
