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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs the seeds of one test that has passed a plain run. Races are only noted, so that one of
/// them hides neither another race nor a failure.
final class Exploration {
  /// A test that passes none of this many seeds needs something that the simulator lacks, such as
  /// the state that an earlier test has left.
  private static final int FAILURES_MAX = 5;

  private static final int WARNINGS_MAX = 3;

  /// The first seed that shows something, with its title.
  record Suspicion(String title, long seed) {
    boolean isRace() {
      return Finding.kindOf(title) == Finding.Kind.RACE;
    }
  }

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
  /// @param isReplay whether the user has chosen the only seed
  /// @param time the time after which no further seed starts, once one has passed
  void run(List<Long> seeds, boolean isReplay, Duration time) {
    long startNanos = System.nanoTime();
    TestCampaign campaign = campaign(test.name(), this::watch);
    campaign.sample(seeds.subList(0, 1), time, this::record);
    // These run in turn, so that the verdict does not depend on the number of processors.
    for (int i = 1; i < FAILURES_MAX && !isReplay && !hasPassed() && isWorthwhile(); i++) {
      long seed = i < seeds.size() ? seeds.get(i) : seeds.getLast() + i;
      campaign.sample(List.of(seed), time, this::record);
    }
    Duration left = time.minusNanos(System.nanoTime() - startNanos);
    if (hasPassed() && isWorthwhile() && left.isPositive() && seeds() < seeds.size()) {
      campaign.sample(seeds.subList(seeds(), seeds.size()), left, this::record);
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
        && (hasPassed() || obstacles.isEmpty());
  }

  synchronized boolean hasPassed() {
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
  /// @param mayAlwaysFail whether failures count even then
  synchronized Optional<String> whyOutside(boolean mayAlwaysFail) {
    if (hasPassed() || (mayAlwaysFail && obstacles.isEmpty())) {
      return Optional.empty();
    } else if (!obstacles.isEmpty()) {
      return Optional.of(obstacles.firstEntry().getValue());
    }
    return Optional.of(
        "no seed passes: " + Reasons.headline(runs.firstEntry().getValue().failure()));
  }

  /// Returns the first few things that could have hidden a bug, such as a seed that never ended.
  synchronized String warnings() {
    return Stream.concat(
            obstacles.entrySet().stream()
                .limit(1)
                .map(each -> "seed " + each.getKey() + " is unfinished: " + each.getValue()),
            runs.values().stream().flatMap(run -> run.warnings().stream()).map(Warnings::subject))
        .filter(each -> !each.startsWith(Race.TITLE_PREFIX))
        .distinct()
        .limit(WARNINGS_MAX)
        .collect(Collectors.joining("; "));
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
