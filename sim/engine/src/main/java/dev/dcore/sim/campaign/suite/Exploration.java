package dev.dcore.sim.campaign.suite;

import dev.dcore.sim.base.Reasons;
import dev.dcore.sim.base.Warnings;
import dev.dcore.sim.campaign.runner.RunResult;
import dev.dcore.sim.campaign.runner.TestCampaign;
import dev.dcore.sim.machines.TestProcess;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.races.Race;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Runs the seeds of one test that has passed a plain run. Races are only noted, so that one of
/// them hides neither another race nor a failure.
final class Exploration {
  /// A test that passes none of this many seeds needs something that the simulator lacks, such as
  /// the state that an earlier test has left.
  static final int FAILURES_MAX = 5;

  /// The first seed that shows something, with its title.
  record Suspicion(String title, long seed) {}

  private final SuiteTest test;
  private final List<String> accepted;
  private final Properties properties;

  /// The carrier of each run in progress, by seed.
  private final Map<Long, Carrier> carriers = Collections.synchronizedMap(new TreeMap<>());

  // Guarded by `this`, and keyed by seed.
  private final NavigableMap<Long, RunResult> runs = new TreeMap<>();

  /// Why a run says nothing about the test.
  private final NavigableMap<Long, String> obstacles = new TreeMap<>();

  private volatile boolean hasThreads;

  Exploration(SuiteTest test, List<String> accepted, Properties properties) {
    this.test = test;
    this.accepted = accepted;
    this.properties = properties;
  }

  /// Runs the first seed alone, since it often shows that more would be wasted.
  ///
  /// @param spare further seeds, for a test that has passed none of the others
  /// @param time the time after which no further seed starts
  void run(List<Long> seeds, List<Long> spare, Duration time) {
    long startNanos = System.nanoTime();
    TestCampaign campaign = campaign(test.name(), this::watch);
    campaign.sample(seeds.subList(0, 1), time, this::record);
    for (List<Long> more : List.of(seeds.subList(1, seeds.size()), spare)) {
      Duration left = time.minusNanos(System.nanoTime() - startNanos);
      if (isWorthwhile() && (!hasPassed() || (left.isPositive() && !more.equals(spare)))) {
        campaign.sample(more, hasPassed() ? left : time, this::record);
      }
    }
  }

  /// Runs inside the simulation.
  private void watch() {
    prepare(_ -> false);
    Carrier carrier = Objects.requireNonNull(Carrier.current());
    long seed = World.current().simulation().seed();
    var _ = carrier.really(() -> carriers.put(seed, carrier));
    // JUnit has a thread of its own for timeouts.
    carrier.onNewThread =
        creator -> {
          if (!creator.getClassName().startsWith("org.junit.")) {
            hasThreads = true;
          }
        };
  }

  /// Makes the calling run as lenient as a plain one, apart from the races that should fail it.
  private void prepare(Predicate<Race> fails) {
    World world = World.current();
    world.programFaults().shortenDelays();
    world.allowCaughtAssertions();
    TestProcess.allowThreadsToThrow(world);
    world.races().failOn(fails);
    accepted.forEach(world.races()::accept);
  }

  private TestCampaign campaign(String name, Runnable prepare) {
    return new TestCampaign(
        test.type(), test.method(), test.targets().apply(name, prepare), properties);
  }

  private synchronized boolean record(RunResult run) {
    Carrier carrier = carriers.remove(run.seed());
    runs.put(run.seed(), run);
    if (run.skipped()) {
      obstacles.put(run.seed(), "it is skipped: " + Reasons.headline(run.details()));
    } else if (!run.passed() && (run.timedOut() || carrier == null || carrier.hasGivenUp())) {
      obstacles.put(run.seed(), Reasons.headline(run.failure()));
    }
    return isWorthwhile();
  }

  private synchronized boolean isWorthwhile() {
    return hasThreads
        && runs.values().stream().noneMatch(RunResult::timedOut)
        && (hasPassed() || (obstacles.isEmpty() && runs.size() < FAILURES_MAX));
  }

  private synchronized boolean hasPassed() {
    return runs.values().stream().anyMatch(run -> run.passed() && !run.skipped());
  }

  boolean hasThreads() {
    return hasThreads;
  }

  synchronized boolean hasMachines() {
    return runs.values().stream().anyMatch(RunResult::hasMachines);
  }

  synchronized int seeds() {
    return runs.size();
  }

  /// Returns why the test cannot be simulated, if no seed has passed.
  ///
  /// @param isReplay whether the user has chosen the seed, which may then fail
  synchronized Optional<String> whyOutside(boolean isReplay) {
    if (hasPassed() || (isReplay && obstacles.isEmpty())) {
      return Optional.empty();
    } else if (!obstacles.isEmpty()) {
      return Optional.of(obstacles.firstEntry().getValue());
    }
    return Optional.of(
        "no seed passes: " + Reasons.headline(runs.firstEntry().getValue().failure()));
  }

  /// Returns each distinct race and failure.
  synchronized List<Suspicion> suspicions() {
    Map<String, Suspicion> found = new LinkedHashMap<>();
    for (RunResult run : runs.values()) {
      if (!run.passed() && !obstacles.containsKey(run.seed())) {
        String title = Reasons.headline(run.failure());
        found.putIfAbsent(Finding.keyOf(title), new Suspicion(title, run.seed()));
      }
      for (String warning : run.warnings()) {
        String title = Warnings.subject(warning);
        if (title.startsWith(Race.TITLE_PREFIX)) {
          found.putIfAbsent(title, new Suspicion(title, run.seed()));
        }
      }
    }
    return List.copyOf(found.values());
  }

  /// Returns the campaign that fails as suspected, and writes a report with this name.
  TestCampaign reproduction(Suspicion suspicion, String name) {
    return campaign(name, () -> prepare(race -> race.title().equals(suspicion.title)));
  }
}
