package dev.dcore.checks.guides;

import dev.dcore.node.RateLimiter;
import dev.dcore.sim.program.Simulated;

/// All programs together get some permits, but no more than the burst and the rate allow.
final class Throttles implements Guide {
  private static final double RATE = 0.1;
  private static final int BURST = 2;

  /// A leader's clock may run this much faster than true time.
  private static final double DRIFT = 1.05;

  private final Model model;
  private int permits;

  Throttles(Model model) {
    this.model = model;
  }

  @Override
  public Program start(Reader reader) {
    RateLimiter limiter = reader.dcore().rateLimiter("mails/ann", RATE, BURST);
    return new Program(
        () -> take(limiter),
        () -> {
          take(limiter);
          Unmet.unless(permits > 0, "nobody gets a permit");
        });
  }

  private void take(RateLimiter limiter) throws Exception {
    permits += limiter.tryAcquire() ? 1 : 0;
    double seconds = Simulated.nanos() / 1e9;
    model.expect(
        permits <= BURST + RATE * DRIFT * seconds, permits + " permits in " + seconds + " s");
  }
}
