package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.RateLimiter;
import dev.dcore.sim.program.Simulated;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A workload that checks rate limiters. Of the calls that begin and end within any interval, no
/// more may get a permit than the burst and the rate allow.
final class Rates implements FeatureWorkload {
  private static final long SECOND = 1_000_000_000;

  /// A leader's clock may run this much faster than true time.
  private static final double DRIFT = 1.05;

  private record Limit(double rate, int burst) {}

  /// Fast enough that a run of calls gets spare permits.
  private static final Limit FAST = new Limit(20, 16);

  /// So slow that transactions compete for the last permit. Each period has a limiter of its own.
  private static final Limit SLOW = new Limit(0.01, 3);

  private static final long PERIOD_NANOS = 40 * SECOND;

  /// Is set for a limiter whose callers declare [#FAST].
  private static final Limit LOWERED = new Limit(0.2, 2);

  private final RunState runState;

  private record Permit(long begunNanos, int era) {}

  /// The calls that got a permit, by limiter, latest first.
  private final Map<String, List<Permit>> granted = new TreeMap<>();

  Rates(RunState runState) {
    this.runState = runState;
  }

  @Override
  public ApplicationRun start(Load load) {
    load.repeat("take a run of permits", 8_000, () -> takeRun(load));
    load.repeat("take a scarce permit", 3_000, () -> takeScarce(load));
    load.repeat("lower a rate", 10_000, () -> lower(load));
    return () -> {};
  }

  private boolean takeRun(Load load) throws DcoreException, InterruptedException {
    RateLimiter limiter = load.node().rateLimiter("fast", FAST.rate, FAST.burst);
    boolean waits = load.random.chance(0.2);
    int permits = 0;
    for (long calls = load.random.between(9, 24); calls > 0; calls--) {
      Permit call = begin();
      if (waits ? limiter.acquire(load.millis(0, 100)) : limiter.tryAcquire()) {
        onPermit(load, "fast", FAST, call);
        permits++;
      }
    }
    return permits > 0;
  }

  private boolean takeScarce(Load load) throws DcoreException, InterruptedException {
    Permit call = begin();
    String name = "slow-" + call.begunNanos / PERIOD_NANOS;
    RateLimiter limiter = load.node().rateLimiter(name, SLOW.rate, SLOW.burst);
    boolean permitted =
        load.node()
            .keyValues()
            .transact(
                transaction -> {
                  boolean available = limiter.tryAcquireIn(transaction);
                  Thread.sleep(load.millis(0, 1_500)); // Others may take the permit meanwhile.
                  return available;
                });
    if (permitted) {
      onPermit(load, name, SLOW, call);
    }
    return true;
  }

  private boolean lower(Load load) throws DcoreException, InterruptedException {
    RateLimiter limiter = load.node().rateLimiter("lowered", FAST.rate, FAST.burst);
    int era = runState.era();
    limiter.setRate(LOWERED.rate, LOWERED.burst);
    for (int i = 0; i <= LOWERED.burst; i++) {
      Permit call = begin();
      if (limiter.tryAcquire() && era == runState.era()) { // A restore may undo the change.
        onPermit(load, "lowered", LOWERED, call);
      }
    }
    return true;
  }

  private Permit begin() {
    return new Permit(Simulated.nanos(), runState.era());
  }

  private void onPermit(Load load, String name, Limit limit, Permit call) {
    // Spare permits outlast a stopped clock, and each store of a split brain grants the rate.
    if (runState.wasSuspendedSince(load.incarnation, call.begunNanos - SECOND)
        || runState.sawSplitBrainSince(load.incarnation, call.begunNanos - SECOND)) {
      return;
    }
    List<Permit> begun = granted.computeIfAbsent(name, _ -> new ArrayList<>());
    begun.addFirst(call);
    begun.sort(Comparator.comparingLong(Permit::begunNanos).reversed());
    long nowNanos = Simulated.nanos();
    for (int count = 1; count <= begun.size(); count++) {
      Permit first = begun.get(count - 1);
      double seconds = (double) (nowNanos - first.begunNanos) / SECOND;
      int bursts = 1 + runState.era() - first.era; // Each restore may refill the bucket.
      if (count > bursts * limit.burst + limit.rate * DRIFT * seconds) {
        check(false, "the limiter %s grants %d permits in %.3f s: %s", name, count, seconds, limit);
      }
    }
  }
}
