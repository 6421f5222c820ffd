package dev.dcore.sim.machines;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.sim.base.Decimals;
import dev.dcore.sim.loading.OwnFrames;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.threads.Stacks;
import dev.dcore.sim.threads.jvm.Collector;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Preempts the threads of one simulated process, with the [Strategy] that the seed draws. A *turn*
/// lasts from when a thread is scheduled until it blocks or is preempted.
///
/// Strategies take turns from seed to seed, so that even a short campaign uses all of them. Odd
/// seeds use [RareCode]. Even seeds use [Priorities] or [Gates], whose pauses are short enough to
/// apply at contended fields too, and enlarge the common pool. [Holds] brings their threads
/// together.
///
/// Any strategy but [RareCode] is a *surprise*, which a saved run must list in order to get it. A
/// saved run therefore keeps its schedule when strategies are added.
final class Preemptions {
  /// The largest pool is that of a machine with eight processors.
  private static final int EXTRA_WORKERS_MAX = 6;

  /// A field is *contended* until one thread has accessed it this many times in a row, and again
  /// once another thread accesses it.
  private static final int CONTENDED_ACCESSES = 16;

  /// A thread that visits one site this many times in one turn is considered to be spinning. It has
  /// used up a *time slice*, and briefly yields.
  private static final int SPINS_MAX = 2_000;

  private static final long SPIN_NANOS = 20_000;

  /// A loop that outlasts this many time slices stops yielding, so that the watchdog can report it
  /// if it never ends.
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

  /// See [ProgramFaults#lengthenFirstSlices].
  private static final int LONG_SPINS_MAX = 1_000 * SPINS_MAX;

  /// The recent accesses to one field, in all objects that have it.
  private static final class Field {
    int lastThread;
    long accessesInRow;
  }

  private final World world;
  private final Simulation simulation;
  private final Processor processor;
  private final @Nullable SimProcess process;
  private final String name;
  private final IntTable<Site> sites;
  private final IntTable<Field> fields = new IntTable<>(_ -> new Field());

  /// Null until a thread of the process reaches a site.
  private @Nullable Strategy strategy;

  private @Nullable Boolean preemptsInitializers;

  /// When the last of the preempted threads resumes.
  private long lastResumeNanos;

  /// Creates the preemption state for one lifetime of a process.
  ///
  /// @param process the process, or null for the test's own `main` code
  /// @param name the name of this lifetime ([Incarnation]), which selects its random streams
  Preemptions(World world, Processor processor, @Nullable SimProcess process, String name) {
    this.world = world;
    this.simulation = world.simulation();
    this.processor = processor;
    this.process = process;
    this.name = name;
    Choices decisions = simulation.choices("world").of(name).of("preemption");
    this.sites =
        new IntTable<>(site -> new Site(site, decisions.choice(Integer.toUnsignedString(site))));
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
    Site site = sites.get(number);
    site.visits++;
    if (site.preempts.chance(alive ? strategy().probability(site, world.runningThread()) : 0)) {
      return isInExemptInitializer() ? 0 : preempt(site, line.get());
    }
    return endsTimeSlice(site) ? interruptLoop(site, line.get()) : 0;
  }

  /// Records an access to a plain field, and returns whether it is a preemption point.
  boolean preemptsAtField(int number) {
    if (strategy() instanceof RareCode) {
      return false;
    }
    Field field = fields.get(number);
    int thread = world.runningThread().number();
    field.accessesInRow = field.lastThread == thread ? field.accessesInRow + 1 : 1;
    field.lastThread = thread;
    return field.accessesInRow <= CONTENDED_ACCESSES;
  }

  /// Draws how many workers the process's common pool has beyond the usual one. Without a second
  /// worker, its tasks could not race. Without the runs that have only one, it would rarely starve.
  ///
  /// @param hasOwnClasses whether the process is known to run code with preemption points
  int extraPoolWorkers(boolean hasOwnClasses) {
    return world.preemption() != Preemption.NONE
            && (hasOwnClasses || strategy != null)
            && inEvenSeeds(simulation.choices("world").of(name).choice("common-pool"))
        ? (int) simulation.choices("preemption").choice("workers").between(1, EXTRA_WORKERS_MAX)
        : 0;
  }

  private Strategy strategy() {
    if (strategy == null) {
      strategy = drawStrategy();
    }
    return strategy;
  }

  private Strategy drawStrategy() {
    Choices run = simulation.choices("preemption");
    if (!inEvenSeeds(simulation.choices("world").of("preemption").choice("strategy"))) {
      return new RareCode(world, run, run.of(name));
    }
    Strategy together =
        simulation.seed() % 4 != 0
            ? new Priorities(world, processor, run.of(name))
            : new Gates(world, processor, run);
    Choices surprises = simulation.choices("world").of("preemption");
    if (!inEvenSeeds(surprises.choice("holds"))) {
      return together;
    }
    boolean hasCrowds = simulation.seed() % 8 == 0 && inEvenSeeds(surprises.choice("crowds"));
    return new Holds(world, processor, run.of(name).of("holds"), together, hasCrowds);
  }

  /// Draws a surprise that every even seed has, unless shrinking has removed it. The product's own
  /// scenarios never have it, because they need long delays between nodes.
  private boolean inEvenSeeds(Choice surprise) {
    return simulation.seed() % 2 == 0 && !world.preemptsNodes() && surprise.chance(1);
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
    return world.runningThread().isInitializing() && !preemptsInitializers();
  }

  /// Counts a visit in the current turn, and returns whether it uses up the thread's time slice.
  private boolean endsTimeSlice(Site site) {
    long turn = world.carrier().steps();
    if (site.turn != turn) {
      site.slices = site.visitsInTurn < SPINS_MAX ? 0 : site.slices;
      site.visitsInTurn = 0;
      site.turn = turn;
    }
    return ++site.visitsInTurn >= SPINS_MAX && site.visitsInTurn == spinsMax(site);
  }

  private int spinsMax(Site site) {
    if (site.slices == 0 && world.programFaults().hasLongFirstSlices()) {
      return LONG_SPINS_MAX;
    }
    return isInExemptInitializer() ? INITIALIZER_SPINS_MAX : SPINS_MAX;
  }

  /// Returns how long to suspend a spinning thread. The delay lasts until all preempted threads
  /// have resumed, because the loop may be waiting for one of them. For example, the consumer of a
  /// lock-free queue may be waiting for a preempted producer.
  private long interruptLoop(Site site, String line) {
    long now = simulation.queue().nowNanos();
    if (line.isEmpty() || (++site.slices > SLICES_MAX && lastResumeNanos <= now)) {
      return 0;
    }
    if (site.slices >= SLICES_BEFORE_HEAP_CHECK) {
      Collector.onLongLoop(world.carrier(), site.slices == SLICES_BEFORE_HEAP_CHECK);
    }
    strategy().onLongLoop();
    long nanos = Math.max(SPIN_NANOS, lastResumeNanos - now);
    if (site.slices == 1) {
      simulation
          .observer()
          .interruptedLoop(process, describe(line + ", in a long loop, for ", nanos));
    }
    return nanos;
  }

  private long preempt(Site site, String line) {
    // Finding the line is most of the cost, even if the thread cannot be preempted there.
    world.switches().spend(1);
    if (line.isEmpty()) {
      return 0;
    }
    Strategy.Pause pause = strategy().pause(site);
    long resumeNanos = simulation.queue().nowNanos() + pause.nanos();
    if (pause.endsWhenIdle()) {
      processor.resumeWhenIdle(world.runningThread(), resumeNanos);
    } else if (!pause.mayEndEarly()) {
      lastResumeNanos = Math.max(lastResumeNanos, resumeNanos);
    }
    String place = withOwnLine(line) + (pause.mayEndEarly() ? " for up to " : " for ");
    simulation.observer().preempted(process, describe(place, pause.nanos()));
    return pause.nanos();
  }

  /// Names the user's line in place of a library's. That takes another stack walk, so only a shrunk
  /// run does it.
  private String withOwnLine(String line) {
    return simulation.log().isRestricted() && OwnFrames.callerOfHook().isEmpty()
        ? OwnFrames.innermost(1).stream()
            .map(own -> Stacks.lineOf(own) + " (inside " + line.split(" ", 2)[0] + ")")
            .findFirst()
            .orElse(line)
        : line;
  }

  private String describe(String place, long nanos) {
    String millis = Decimals.of(nanos, 1_000_000, 2);
    return ShownText.of(
        "preempts \"" + world.runningThread().name() + "\" at " + place + millis + " ms");
  }
}
