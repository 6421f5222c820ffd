package dev.dcore.kernel.internal.store.limiter;

/// A token bucket. All times are logical, and logical time never runs ahead of the leaders' clocks.
///
/// A *spare* permit is one that a program takes for a caller that has not arrived yet. If the
/// bucket filled up while it is valid, it could be used on top of a whole burst. So [#withoutSpare]
/// delays the refill just enough to prevent that.
///
/// @param level the permits in the bucket at `refillNanos`
/// @param refillNanos the time from which the level rises; it may lie in the future
record Bucket(Rate rate, double level, long refillNanos) {
  /// Returns the bucket at a later time.
  Bucket at(long nowNanos) {
    if (nowNanos <= refillNanos) {
      return this;
    }
    double refilled = level + rate.permitsIn(nowNanos - refillNanos);
    return new Bucket(rate, Math.min(rate.burst(), refilled), nowNanos);
  }

  /// Changes the rate. A larger burst adds no permits by itself.
  Bucket with(Rate next) {
    return new Bucket(next, Math.min(level, next.burst()), refillNanos);
  }

  int permits() {
    return (int) level;
  }

  Bucket without(int permits) {
    return new Bucket(rate, level - permits, refillNanos);
  }

  /// Takes permits that may be used for [Rate#holdNanos] from now.
  Bucket withoutSpare(int permits, long nowNanos) {
    long delayNanos = permits == 0 ? 0 : rate.holdNanos() - rate.nanosFor(rate.burst() - level);
    return new Bucket(rate, level - permits, Math.max(refillNanos, nowNanos + delayNanos));
  }

  /// Returns when the bucket has this many permits, unless some are taken.
  long reachesNanos(int permits) {
    return level >= permits ? 0 : refillNanos + rate.nanosFor(permits - level);
  }
}
