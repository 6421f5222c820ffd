package dev.dcore.sim.campaign.suite;

import dev.dcore.sim.base.Ending;
import dev.dcore.sim.base.Reasons;
import dev.dcore.sim.base.Warnings;
import dev.dcore.sim.campaign.runner.TestCampaign;
import dev.dcore.sim.campaign.seeds.SeedProperties;
import dev.dcore.sim.machines.TestProcess;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.monitoring.events.Caveat;
import dev.dcore.sim.scenario.RunResult;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.Stacks;
import dev.dcore.sim.threads.races.Race;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the seeds of one test that has passed a plain run. Races are only noted, so that one of
/// them hides neither another race nor a failure.
///
/// If the first seed does not pass, a *control run* repeats it without any preemption or delay.
/// That is only one more schedule, and may hit the bug too. So failures count as soon as any two
/// runs end differently.
final class Exploration {
  /// If the control run fails too, a test gets this many seeds whatever the budget is.
  private static final int TRIES_MIN = 5;

  private static final int WARNINGS_MAX = 3;

  /// A stopped run counts as endless if it has taken this much virtual time, and [#ENDLESS_FACTOR]
  /// times as much as any run that has passed. A slow simulator cannot explain that.
  private static final Duration ENDLESS_MIN = Duration.ofMinutes(10);

  private static final int ENDLESS_FACTOR = 1_000;

  /// The first run that shows something.
  ///
  /// @param stacks see [Code#of]
  record Suspicion(
      Finding.Kind kind,
      String title,
      String stacks,
      long seed,
      boolean isControl,
      boolean isEndless) {
    String key() {
      return Finding.keyOf(kind, title);
    }
  }

  /// @param obstacle why the run says nothing about the test, or null
  private record Run(RunResult result, boolean isControl, @Nullable String obstacle) {
    /// Whether threads wait for each other, which no earlier test could prevent.
    boolean hasLockCycle() {
      return result.ending() == Ending.DEADLOCK;
    }

    boolean hasPassed() {
      return obstacle == null && result.passed();
    }

    boolean hasFailed() {
      return obstacle == null && !result.passed();
    }

    boolean isUnfinished() {
      return obstacle != null && !result.skipped();
    }

    boolean isLongUnfinished() {
      return isUnfinished() && result.nanos() >= ENDLESS_MIN.toNanos();
    }

    /// In a run that has failed, an assertion may be that very failure.
    Stream<Caveat> warnings() {
      return result.notes().warnings().stream().filter(it -> hasPassed() || !isCaught(it));
    }

    /// Ignores the message if there is a line, since it may contain random data.
    String ending() {
      return Finding.locationIn(result.violation()).orElse(Reasons.of(result.violation()));
    }

    Suspicion suspicion(Finding.Kind kind, String title, String stacks) {
      return new Suspicion(kind, title, stacks, result.seed(), isControl, false);
    }
  }

  private static boolean isCaught(Caveat warning) {
    return warning.kind() == Caveat.Kind.CAUGHT_ASSERTION;
  }

  private record Watched(Carrier carrier, World world) {}

  private final SuiteTest test;
  private final List<String> accepted;
  private final Properties properties;

  /// The runs in progress, by seed.
  private final Map<Long, Watched> watched = Collections.synchronizedMap(new TreeMap<>());

  /// Guarded by `this`. The control run is last, because a seed is simpler to replay.
  private final SortedSet<Run> runs =
      new TreeSet<>(Comparator.comparing(Run::isControl).thenComparingLong(it -> it.result.seed()));

  private volatile boolean hasThreads;
  private volatile boolean hasContainer;

  Exploration(SuiteTest test, List<String> accepted, Properties properties) {
    this.test = test;
    this.accepted = accepted;
    this.properties = properties;
  }

  /// Runs the first seed alone, since it often shows that more would be wasted.
  ///
  /// @param isReplay whether the user has chosen the only seed
  /// @param time the time after which no further seed starts
  void run(List<Long> seeds, boolean isReplay, Duration time) {
    long startNanos = System.nanoTime();
    TestCampaign campaign = campaign(test.name(), this::watch, properties);
    campaign.sample(seeds.subList(0, 1), time, run -> record(run, false));
    if (isReplay) {
      return;
    } else if (!hasPassed() && (!hasTimedOut() || isAny(Run::isLongUnfinished))) {
      control(test.name(), this::watch, seeds.getFirst())
          .sample(seeds.subList(0, 1), time, run -> record(run, true));
    }
    // These run in turn, so that the verdict does not depend on the number of processors.
    for (int i = 1; i < TRIES_MIN && !failuresCount() && isWorthwhile(); i++) {
      long seed = i < seeds.size() ? seeds.get(i) : seeds.getLast() + i;
      campaign.sample(List.of(seed), time, run -> record(run, false));
    }
    Duration left = time.minusNanos(System.nanoTime() - startNanos);
    if (isWorthwhile() && left.isPositive() && seeds() < seeds.size()) {
      campaign.sample(seeds.subList(seeds(), seeds.size()), left, run -> record(run, false));
    }
  }

  /// Returns the campaign that replays a seed with none of its surprises.
  private TestCampaign control(String name, Runnable prepare, long seed) {
    Properties quiet = (Properties) properties.clone();
    quiet.setProperty(SeedProperties.SEED, "" + seed);
    quiet.setProperty("dcore.seeds.only", "none");
    Runnable withLongSlices =
        () -> {
          prepare.run();
          World.current().programFaults().lengthenFirstSlices();
        };
    return campaign(name, withLongSlices, quiet);
  }

  /// Runs inside the simulation.
  private void watch() {
    prepare(_ -> false);
    World world = World.current();
    Carrier carrier = Objects.requireNonNull(Carrier.current());
    var _ =
        carrier.really(() -> watched.put(world.simulation().seed(), new Watched(carrier, world)));
    carrier.onAllowedAssertion =
        error ->
            world.warn(
                new Caveat(
                    "an assertion has failed, but was caught: "
                        + carrier.really(() -> lineOf(error)),
                    Caveat.Kind.CAUGHT_ASSERTION));
    // JUnit has a thread of its own for timeouts.
    carrier.onNewThread =
        creator -> {
          if (!creator.getClassName().startsWith("org.junit.")) {
            hasThreads = true;
          }
        };
  }

  /// An error that is still being constructed has no stack trace.
  private static String lineOf(Throwable error) {
    StackTraceElement[] stack = error.getStackTrace();
    return Stacks.line(stack.length > 0 ? stack : Thread.currentThread().getStackTrace());
  }

  /// Makes the calling run as lenient as a plain one, apart from the races that should fail it.
  private void prepare(Predicate<Race> fails) {
    World world = World.current();
    world.programFaults().shortenDelays();
    world.allowCaughtAssertions();
    world.leftovers().allowPendingTasks();
    TestProcess.allowThreadsToThrow(world);
    world.races().describePlainly();
    world.races().failOn(fails);
    accepted.forEach(world.races()::accept);
  }

  private TestCampaign campaign(String name, Runnable prepare, Properties settings) {
    return new TestCampaign(
        test.type(), test.method(), test.targets().apply(name, prepare), settings);
  }

  private synchronized boolean record(RunResult run, boolean isControl) {
    Watched ended = watched.remove(run.seed());
    Carrier carrier = ended == null ? null : ended.carrier;

    String obstacle = null;
    if (run.skipped()) {
      obstacle = "it is skipped: " + Reasons.headline(run.details());
    } else if (!run.passed() && (run.timedOut() || carrier == null || carrier.hasGivenUp())) {
      obstacle = Reasons.headline(run.failure());
    }
    runs.add(new Run(run, isControl, obstacle));
    hasContainer |= ended != null && ended.world.hasContainer();
    return isWorthwhile();
  }

  private boolean isWorthwhile() {
    return hasThreads && !hasTimedOut() && (hasPassed() || isAny(Run::hasFailed));
  }

  private synchronized boolean isAny(Predicate<Run> condition) {
    return runs.stream().anyMatch(condition);
  }

  private boolean hasTimedOut() {
    return isAny(run -> run.result.timedOut());
  }

  boolean hasPassed() {
    return isAny(Run::hasPassed);
  }

  boolean isInconclusive() {
    return isAny(run -> run.isUnfinished() || run.warnings().anyMatch(Exploration::isCaught));
  }

  private boolean isEndless(Run run) {
    return run.isLongUnfinished()
        && hasPassed()
        && !isAny(it -> it.hasPassed() && it.result.nanos() > run.result.nanos() / ENDLESS_FACTOR);
  }

  /// Whether the runs show that the schedule decides, and not something that the simulator lacks.
  synchronized boolean failuresCount() {
    Stream<Run> ended = runs.stream().filter(it -> !it.result.passed() && !it.result.timedOut());
    return hasPassed() || isAny(Run::hasLockCycle) || ended.map(Run::ending).distinct().count() > 1;
  }

  boolean hasThreads() {
    return hasThreads;
  }

  boolean hasContainer() {
    return hasContainer;
  }

  synchronized int seeds() {
    return (int) runs.stream().filter(run -> !run.isControl).count();
  }

  /// Returns why the test cannot be simulated, if no run has reached a verdict.
  synchronized Optional<String> whyOutside() {
    return Optional.ofNullable(runs.getFirst().obstacle)
        .filter(_ -> runs.stream().allMatch(run -> run.obstacle != null));
  }

  /// Returns the first few things that could have hidden a bug, such as a seed that never ended.
  synchronized List<String> warnings() {
    return Stream.concat(
            runs.stream()
                .filter(run -> run.obstacle != null)
                .limit(1)
                .map(run -> "seed " + run.result.seed() + " is unfinished: " + run.obstacle),
            runs.stream()
                .flatMap(Run::warnings)
                .filter(each -> each.kind() != Caveat.Kind.RACE)
                .sorted(Comparator.comparing(each -> !isCaught(each)))
                .map(each -> Warnings.subject(each.name())))
        .distinct()
        .limit(WARNINGS_MAX)
        .toList();
  }

  /// Returns each distinct race and failure.
  synchronized List<Suspicion> suspicions() {
    Map<String, Suspicion> found = new LinkedHashMap<>();
    Consumer<Suspicion> add = it -> found.putIfAbsent(it.key(), it);
    for (Run run : runs) {
      RunResult result = run.result;
      if (run.hasFailed()) {
        add.accept(
            run.suspicion(
                Finding.kindOf(result.ending()),
                Finding.titleOf(result.failure()),
                result.details()));
      } else if (isEndless(run)) {
        String title =
            "%s does not end in some schedules, although others end over %d times sooner"
                .formatted(test.name(), ENDLESS_FACTOR);
        add.accept(
            new Suspicion(
                Finding.Kind.FAILURE, title, result.details(), result.seed(), run.isControl, true));
      }
      for (Caveat warning : result.notes().warnings()) {
        if (warning.kind() == Caveat.Kind.RACE) {
          add.accept(
              run.suspicion(Finding.Kind.RACE, Warnings.subject(warning.name()), warning.name()));
        }
      }
    }
    return List.copyOf(found.values());
  }

  /// Returns the campaign that fails as suspected, and writes a report with this name.
  TestCampaign reproduction(Suspicion suspicion, String name) {
    Runnable prepare = () -> prepare(race -> race.title().equals(suspicion.title));
    return suspicion.isControl
        ? control(name, prepare, suspicion.seed)
        : campaign(name, prepare, properties);
  }
}
