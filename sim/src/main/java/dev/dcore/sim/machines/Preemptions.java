package dev.dcore.sim.machines;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.base.ShownText;
import dev.dcore.sim.campaign.Decimals;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.threads.jvm.Collector;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Chooses where the threads of one simulated process are preempted, and for how long. A *site* is
/// a place in the code at which a thread can be preempted. A *turn* lasts from when a thread is
/// scheduled until it blocks or is preempted.
///
/// The approach is based on PCT (Burckhardt et al., ASPLOS 2010), which delays threads at a few
/// random steps of a run. PCT picks those steps uniformly, so in a server nearly all of them would
/// fall in hot loops. This class favours rarely executed code instead: the *n*th visit to a site is
/// preempted with probability *r*/*n*, where the seed determines the rate *r*.
///
/// Suppose that a bug needs *d* preemptions, at visits *n₁* to *n_d* of their sites. They all
/// happen with probability *r^d*/(*n₁*⋯*n_d*), however long the rest of the run is.
final class Preemptions {

  /// Candidates for a run's rate *r*.
  private static final List<Double> RATES = List.of(1 / 2.0, 1 / 4.0, 1 / 16.0, 1 / 64.0);

  /// Each run picks one of these as its maximum delay. A delay of 1 ms lets other threads run, 30
  /// ms also lets messages arrive, and 1 s also lets timers fire. Once fault injection has ended,
  /// the maximum is always 1 ms, so that a test can expect progress.
  private static final List<Duration> MAX_DELAYS =
      List.of(Duration.ofMillis(1), Duration.ofMillis(30), Duration.ofSeconds(1));

  /// Delays are log-uniform between `maximum / 2^HALVINGS` and the maximum.
  private static final int HALVINGS = 6;

  /// The number of distinct values from which a delay is drawn.
  private static final int STEPS = 1_000;

  /// Defines the *delay budget*: a process's delays add up to at most [#BURST_NANOS] plus `1 /
  /// BUDGET_DIVISOR` of the elapsed time.
  private static final int BUDGET_DIVISOR = 4;

  private static final long BURST_NANOS = Duration.ofSeconds(2).toNanos();

  /// A thread that visits one site this many times in one turn is considered to be spinning. It has
  /// used up a *time slice*, and briefly yields.
  private static final int SPINS_MAX = 2_000;

  private static final long SPIN_NANOS = 20_000;

  /// A loop that outlasts this many time slices stops yielding, and is reported as endless.
  private static final int SLICES_MAX = 10_000;

  /// After this many time slices, the [Collector] checks whether a loop is filling the heap.
  private static final int SLICES_BEFORE_HEAP_CHECK = 20;

  /// Static initializers are preempted in only one of this many runs. They execute once, and a
  /// first visit to a site is the most likely to be preempted. Preempting them in every run would
  /// therefore always use up the delay budget during startup.
  private static final int INITIALIZER_RUNS = 4;

  /// Replaces [#SPINS_MAX] inside static initializers, in runs that do not preempt them. A loop
  /// this long must be waiting for another thread.
  private static final int INITIALIZER_SPINS_MAX = 50 * SPINS_MAX;

  private static final class Site {
    final int number;
    final Choice preempts;
    long visits;

    /// The number of consecutive turns in which a thread has spun at this site.
    int slices;

    private long turn;
    private int visitsInTurn;

    Site(int number, Choice preempts) {
      this.number = number;
      this.preempts = preempts;
    }

    // Counts a visit in the given turn, and returns whether the count has just reached `SPINS_MAX`
    // or `INITIALIZER_SPINS_MAX`.
    boolean spinsIn(long current) {
      slices = turn != current && visitsInTurn < SPINS_MAX ? 0 : slices;
      visitsInTurn = turn == current ? visitsInTurn + 1 : 1;
      turn = current;
      return visitsInTurn == SPINS_MAX || visitsInTurn == INITIALIZER_SPINS_MAX;
    }
  }

  private final World world;
  private final Simulation simulation;
  private final @Nullable SimProcess process;

  /// The random choices that decide whether to preempt. When the simulator minimizes (shrinks) a
  /// failing run, it can turn off each preemption individually.
  private final Choices decisions;

  /// Random streams for the delays. They are separate, so that a delay keeps its length when
  /// shrinking removes other preemptions.
  private final Choices delays;

  private @Nullable Boolean preemptsInitializers;
  private double rate;
  private Duration runMaxDelay = Duration.ZERO;

  /// When the delay budget will be full again.
  private long budgetFullNanos;

  /// When the last of the preempted threads resumes.
  private long lastResumeNanos;

  /// The sites by number. This is a hand-written open-addressing hash table, because the lookup is
  /// the hottest path of a run.
  private @Nullable Site[] sites = new Site[16];

  private int siteCount;

  /// Creates the preemption state for one lifetime of a process.
  ///
  /// @param process the process, or null for the test's own `main` code
  /// @param name the name of this lifetime ([Incarnation]), which selects its random streams
  Preemptions(World world, @Nullable SimProcess process, String name) {
    this.process = process;
    this.world = world;
    this.simulation = world.simulation();
    this.decisions = simulation.choices("world").of(name).of("preemption");
    this.delays = simulation.choices("preemption").of(name);
  }

  /// Returns how long to suspend the current thread at the site with this number, or 0 to let it
  /// continue. Implements [dev.dcore.sim.threads.Home#preemptionNanos].
  ///
  /// @param line a supplier of the site's source location. If that is empty, the thread is not
  ///   suspended.
  /// @param alive whether the process still exists
  long nanosAt(int number, Supplier<String> line, boolean alive) {
    if (world.preemption() == Preemption.NONE) {
      return 0;
    }
    Site site = sites[slotOf(number)];
    site = site != null ? site : add(number);
    long now = simulation.queue().nowNanos();
    boolean withinBudget = alive && budgetFullNanos - now < BUDGET_DIVISOR * BURST_NANOS;
    site.visits++;
    if (site.preempts.chance(withinBudget ? rate / (double) site.visits : 0)) {
      return isInExemptInitializer() ? 0 : preempt(site, line.get(), now);
    }
    boolean spins =
        site.spinsIn(world.carrier().steps())
            && site.visitsInTurn == (isInExemptInitializer() ? INITIALIZER_SPINS_MAX : SPINS_MAX);
    return spins ? interruptLoop(site, line.get(), now) : 0;
  }

  /// Returns whether this run preempts static initializers. The first call decides that at random.
  boolean preemptsInitializers() {
    if (preemptsInitializers == null) {
      preemptsInitializers =
          simulation.choices("preemption").choice("initializers").below(INITIALIZER_RUNS) == 0;
    }
    return preemptsInitializers;
  }

  private boolean isInExemptInitializer() {
    return Objects.requireNonNull(world.carrier().running()).isInitializing()
        && !preemptsInitializers();
  }

  /// Returns how long to suspend a spinning thread. The delay lasts until all preempted threads
  /// have resumed, because the loop may be waiting for one of them. For example, the consumer of a
  /// lock-free queue may be waiting for a preempted producer.
  private long interruptLoop(Site site, String line, long now) {
    if (line.isEmpty() || (++site.slices > SLICES_MAX && lastResumeNanos <= now)) {
      return 0;
    }
    if (site.slices >= SLICES_BEFORE_HEAP_CHECK) {
      Collector.onLongLoop(world.carrier(), site.slices == SLICES_BEFORE_HEAP_CHECK);
    }
    long nanos = Math.max(SPIN_NANOS, lastResumeNanos - now);
    if (site.slices == 1) {
      simulation.observer().interruptedLoop(process, describe(line + ", in a long loop,", nanos));
    }
    return nanos;
  }

  private long preempt(Site site, String line, long now) {
    if (line.isEmpty()) {
      return 0;
    }
    Duration maxDelay = world.programFaults().haveEnded() ? MAX_DELAYS.getFirst() : runMaxDelay;
    int step = delays.choice(site.number + "#" + site.visits).below(STEPS);
    long nanos = (long) (maxDelay.toNanos() / StrictMath.pow(2, HALVINGS * step / (double) STEPS));
    budgetFullNanos = Math.max(budgetFullNanos, now) + BUDGET_DIVISOR * nanos;
    lastResumeNanos = Math.max(lastResumeNanos, now + nanos);
    simulation.observer().preempted(process, describe(line, nanos));
    return nanos;
  }

  private String describe(String line, long nanos) {
    String thread = Objects.requireNonNull(world.carrier().running()).name();
    String millis = Decimals.of(nanos, 1_000_000, 2);
    return ShownText.of("preempts \"" + thread + "\" at " + line + " for " + millis + " ms");
  }

  private int slotOf(int number) {
    int slot = (number * 0x9e3779b9) >>> Integer.numberOfLeadingZeros(sites.length - 1);
    for (Site each = sites[slot]; each != null && each.number != number; each = sites[slot]) {
      slot = (slot + 1) & (sites.length - 1);
    }
    return slot;
  }

  private Site add(int number) {
    if (siteCount++ == 0) {
      Choices runChoices = simulation.choices("preemption");
      rate = RATES.get(runChoices.choice("rate").below(RATES.size()));
      runMaxDelay = MAX_DELAYS.get(runChoices.choice("longest").below(MAX_DELAYS.size()));
    } else if (2 * siteCount > sites.length) {
      @Nullable Site[] oldSites = sites;
      sites = new Site[2 * oldSites.length];
      for (Site each : oldSites) {
        if (each != null) {
          sites[slotOf(each.number)] = each;
        }
      }
    }
    Site site = new Site(number, decisions.choice(Integer.toUnsignedString(number)));
    sites[slotOf(number)] = site;
    return site;
  }
}
