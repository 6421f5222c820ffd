package dev.dcore.sim.machines;

import java.util.function.LongSupplier;

/// A token bucket that limits what preemptions cost, in virtual time or in thread turns. The total
/// is about `burst`, plus `1 / divisor` of what passes on the clock.
final class Budget {
  private final LongSupplier clock;
  private final long burst;
  private final int divisor;

  /// The clock's reading at which the budget will be full again.
  private long fullAt;

  Budget(LongSupplier clock, long burst, int divisor) {
    this.clock = clock;
    this.burst = burst;
    this.divisor = divisor;
  }

  void spend(long amount) {
    fullAt = Math.max(fullAt, clock.getAsLong()) + divisor * amount;
  }

  /// Returns a factor for the probability of spending. It falls from 1 to 0 over the last quarter
  /// of the budget. With a sharp limit, each refill would go to the first site that a thread
  /// reaches.
  double throttle() {
    double used = (fullAt - clock.getAsLong()) / (double) (divisor * burst);
    return Math.clamp(4 * (1 - used), 0, 1);
  }

  boolean isExhausted() {
    return fullAt - clock.getAsLong() >= divisor * burst;
  }
}
