package dev.dcore.sim.machines;

import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.threads.SimThread;
import java.time.Duration;
import java.util.List;

/// The strategy that delays threads in rarely executed code, for long enough that messages and
/// timers can overtake them.
///
/// It is based on PCT (Burckhardt et al., ASPLOS 2010), which delays threads at a few random steps
/// of a run. PCT picks those steps uniformly, so in a server nearly all of them would fall in hot
/// loops. Here the *n*th visit to a site is preempted with probability *r*/*n*, where the seed
/// determines the rate *r*.
///
/// Suppose that a bug needs *d* preemptions, at visits *n₁* to *n_d* of their sites. They all
/// happen with probability *r^d*/(*n₁*⋯*n_d*), however long the rest of the run is.
final class RareCode implements Strategy {
  /// Candidates for a run's rate *r*.
  private static final List<Double> RATES = List.of(1 / 2.0, 1 / 4.0, 1 / 16.0, 1 / 64.0);

  /// Each run picks one of these as its maximum delay. A delay of 1 ms lets other threads run, 30
  /// ms also lets messages arrive, and 1 s also lets timers fire. Once fault injection has ended,
  /// the maximum is always 1 ms, so that a test can expect progress.
  private static final List<Duration> MAX_DELAYS =
      List.of(Duration.ofNanos(SHORT_PAUSE_NANOS), Duration.ofMillis(30), Duration.ofSeconds(1));

  /// Delays are log-uniform between `maximum / 2^HALVINGS` and the maximum.
  private static final int HALVINGS = 6;

  /// The number of distinct values from which a delay is drawn.
  private static final int STEPS = 1_000;

  /// A process's delays add up to at most this, plus `1 / BUDGET_DIVISOR` of the elapsed time.
  private static final long BURST_NANOS = Duration.ofSeconds(2).toNanos();

  private static final int BUDGET_DIVISOR = 4;

  private final ProgramFaults faults;
  private final Choices delays;
  private final Budget budget;
  private final double rate;
  private final long delayNanosMax;

  /// @param run the random streams that all processes share
  /// @param delays the process's own random streams
  RareCode(World world, Choices run, Choices delays) {
    this.faults = world.programFaults();
    this.delays = delays;
    this.budget = new Budget(world.simulation().queue()::nowNanos, BURST_NANOS, BUDGET_DIVISOR);
    this.rate = RATES.get(run.choice("rate").below(RATES.size()));
    this.delayNanosMax = MAX_DELAYS.get(run.choice("longest").below(MAX_DELAYS.size())).toNanos();
  }

  @Override
  public double probability(Site site, SimThread thread) {
    return budget.isExhausted() ? 0 : rate / (double) site.visits;
  }

  @Override
  public Pause pause(Site site) {
    long nanosMax = faults.allowLongDelays() ? delayNanosMax : SHORT_PAUSE_NANOS;
    int step = delays.choice(site.visitLabel()).below(STEPS);
    long nanos = (long) (nanosMax / StrictMath.pow(2, HALVINGS * step / (double) STEPS));
    budget.spend(nanos);
    return new Pause(nanos, false);
  }
}
