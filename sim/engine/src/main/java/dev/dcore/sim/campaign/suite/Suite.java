package dev.dcore.sim.campaign.suite;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.sim.base.SuiteFlag;
import dev.dcore.sim.base.Warnings;
import dev.dcore.sim.campaign.runner.ReplayCommand;
import dev.dcore.sim.campaign.runner.TestCampaign;
import dev.dcore.sim.campaign.seeds.SeedProperties;
import dev.dcore.sim.campaign.suite.Outcome.Treatment;
import dev.dcore.sim.threads.Stacks;
import dev.dcore.sim.threads.races.Race;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;

/// Simulates those tests that have used threads in their plain run, and fails the first test that
/// shows each finding. Its methods must be called on the thread that runs the tests.
public final class Suite implements AutoCloseable {
  /// A stress test with millions of operations would otherwise take hours.
  private static final Duration TIME_PER_SEED = Duration.ofSeconds(3);

  /// What this JVM knows about one module. A build may execute its classes one by one.
  private static final class Progress {
    final ThreadWatch watch = new ThreadWatch();
    final Map<String, Outcome> outcomes = new TreeMap<>();

    /// The keys of the findings that some test has reported.
    final Set<String> reported = new TreeSet<>();

    /// What each test has reported. A build that retries a failed test gets the same again.
    final Map<String, String> reports = new TreeMap<>();

    Duration spent = Duration.ZERO;
    int explored;

    Progress() {
      watch.ignoreNewThreads();
    }
  }

  /// The invocations of a method that have been explored, and the seeds that they were offered.
  private record Invocations(int count, long seeds) {}

  /// By the directory of the reports, and the settings that decide verdicts.
  private static final Map<String, Progress> MODULES = new ConcurrentSkipListMap<>();

  private final Properties properties = new Properties();
  private final SeedProperties seedProperties = new SeedProperties(properties);
  private final SuiteOptions options;
  private final Accepted accepted;
  private final Path directory;
  private final Progress progress;
  private final long methodCount;

  /// By the qualified name of each method that has finished.
  private final Map<String, Invocations> methods = new TreeMap<>();

  /// @param properties is copied, because the tests may change it
  /// @param methodCount how many test methods will run
  /// @throws IllegalArgumentException if a property or a file of [Accepted] findings is invalid
  public Suite(Properties properties, long methodCount) {
    properties
        .stringPropertyNames()
        .forEach(it -> this.properties.put(it, properties.getProperty(it)));
    ReplayCommand build = new ReplayCommand(properties);
    this.options = SuiteOptions.of(properties);
    this.accepted = Accepted.around(build.module());
    this.directory = build.reportDirectory();
    this.progress =
        MODULES.computeIfAbsent(
            List.of(directory, options, accepted, seedProperties.seeds(1, 1)).toString(),
            _ -> new Progress());
    this.methodCount = methodCount;
    seedProperties.check();
  }

  /// Records a test that has failed its plain run.
  public void onFailed(SuiteTest test) {
    boolean _ = progress.watch.haveOthersRun();
    record(test, Outcome.of(Treatment.FAILED_PLAINLY));
  }

  /// Records a failure outside any test, as in the setup or the teardown of a class.
  ///
  /// @param name the qualified name of the class or the method
  public void onContainerFailed(String name) {
    boolean _ = progress.watch.haveOthersRun();
    progress.outcomes.put(name, Outcome.of(Treatment.FAILED_PLAINLY));
  }

  /// Simulates a test that has just passed its plain run, if that has used threads.
  ///
  /// @param isLate whether other tests may have run since, which hides whose threads were whose
  /// @throws AssertionError with the report, if the test shows something that no other has
  public void onPassed(SuiteTest test, boolean isLate) {
    boolean hasThreads = progress.watch.haveOthersRun() || isLate;
    if (!hasThreads && !seedProperties.isReplay() && !hasReported(test)) {
      record(test, Outcome.of(accepted.skips(test) ? Treatment.SKIPPED : Treatment.ONE_THREAD));
      return;
    }
    Outcome _ = simulate(test, false);
  }

  /// Simulates a class's last test if only the class's teardown has used threads.
  ///
  /// @throws AssertionError as [#onPassed] does
  public void onTornDown(SuiteTest last) {
    Outcome outcome = progress.outcomes.get(last.qualifiedName());
    if (progress.watch.haveOthersRun() && Outcome.of(Treatment.ONE_THREAD).equals(outcome)) {
      Outcome _ = simulate(last, false);
    }
  }

  /// Simulates a test that may have failed, or been skipped, only because Docker is missing.
  ///
  /// @return whether it passes with a simulated container
  /// @throws AssertionError as [#onPassed] does
  public boolean onDockerMissing(SuiteTest test) {
    Treatment treatment = simulate(test, true).treatment();
    return List.of(Treatment.ONE_THREAD, Treatment.SIMULATED, Treatment.FLAKY).contains(treatment);
  }

  private Outcome simulate(SuiteTest test, boolean needsContainer) {
    String earlier = progress.reports.get(test.qualifiedName());
    if (earlier != null) {
      throw verdict(earlier);
    }
    long startNanos = System.nanoTime();
    List<String> reports = new ArrayList<>();
    Outcome outcome;
    try {
      outcome = explore(test, needsContainer, reports);
      record(test, outcome);
    } finally {
      progress.watch.ignoreNewThreads();
      progress.spent = progress.spent.plusNanos(System.nanoTime() - startNanos);
      progress.explored++;
    }
    if (!reports.isEmpty()) {
      progress.reports.put(test.qualifiedName(), String.join("\n\n", reports));
      throw verdict(progress.reports.get(test.qualifiedName()));
    }
    return outcome;
  }

  /// Has no stack trace, which would show only the simulator and the build.
  private static AssertionError verdict(String report) {
    AssertionError error = new AssertionError(report);
    error.setStackTrace(new StackTraceElement[0]);
    return error;
  }

  private boolean hasReported(SuiteTest test) {
    return progress.reports.containsKey(test.qualifiedName());
  }

  private void record(SuiteTest test, Outcome outcome) {
    progress.outcomes.put(test.qualifiedName(), outcome);
    methods.putIfAbsent(methodOf(test), new Invocations(0, 0));
  }

  private static String methodOf(SuiteTest test) {
    return test.type() + "#" + test.method();
  }

  private Outcome explore(SuiteTest test, boolean needsContainer, List<String> reports) {
    if (accepted.skips(test)) {
      return Outcome.of(Treatment.SKIPPED);
    } else if (!Stacks.isUsers(test.type())) {
      // Its threads would be taken for the simulator's own, and would not be explored.
      return Outcome.outside(
          "its package is that of a library which the simulator uses", List.of());
    }
    // The nth invocation of a method gets an nth of the seeds, and other ones than the rest.
    Invocations earlier = methods.getOrDefault(methodOf(test), new Invocations(0, 0));
    int count = Math.ceilDiv(options.seeds(), earlier.count + 1);
    methods.put(methodOf(test), new Invocations(earlier.count + 1, earlier.seeds + count));
    List<Long> seeds = seedProperties.seeds(firstSeed(test) + earlier.seeds, count);
    if (seeds.isEmpty() && !needsContainer) {
      return Outcome.of(Treatment.NO_SEED);
    }
    Exploration exploration = new Exploration(test, accepted.races(), properties);
    exploration.run(
        seeds.isEmpty() ? List.of(firstSeed(test)) : seeds,
        seedProperties.isReplay(),
        Collections.min(List.of(share(), TIME_PER_SEED.multipliedBy(seeds.size()))));
    Optional<String> whyOutside = exploration.whyOutside();
    if (needsContainer && whyOutside.isPresent()) {
      if (exploration.hasContainer()) {
        Warnings.print(
            test.name() + " needs Docker, because its simulation failed: " + whyOutside.get());
      }
      return Outcome.outside(whyOutside.get(), List.of());
    } else if (needsContainer && !exploration.hasContainer()) {
      return Outcome.of(Treatment.FAILED_PLAINLY);
    }
    // Neither a replay nor a test with a container has a plain verdict to keep.
    return judge(test, exploration, needsContainer || seedProperties.isReplay(), reports);
  }

  /// @param mustPass whether the test fails unless one of its simulated runs has passed
  private Outcome judge(
      SuiteTest test, Exploration exploration, boolean mustPass, List<String> reports) {
    boolean mayPass = !mustPass || exploration.hasPassed();
    Treatment treatment = exploration.hasThreads() ? Treatment.SIMULATED : Treatment.ONE_THREAD;
    List<String> notes = exploration.warnings();
    List<Finding> findings = new ArrayList<>();
    for (Exploration.Suspicion each : exploration.suspicions()) {
      // A race counts even if the test cannot be simulated to its end.
      if (each.kind() != Finding.Kind.RACE && !mustPass && !exploration.failuresCount()) {
        treatment = Treatment.ALWAYS_FAILS;
        notes = List.of(each.title());
      } else if (each.kind() == Finding.Kind.FAILURE && mayPass && accepted.isFlaky(test)) {
        treatment = Treatment.FLAKY;
        notes = List.of(each.title());
      } else {
        findings.add(confirm(test, exploration, each, mayPass, reports));
      }
    }
    Optional<String> whyOutside = exploration.whyOutside();
    return whyOutside.isPresent()
        ? Outcome.outside(whyOutside.get(), findings)
        : new Outcome(
            treatment, exploration.seeds(), notes, exploration.isInconclusive(), findings);
  }

  /// With equal seeds, two tests would generate different classes under the same random name, and
  /// could not share their loaded classes.
  private static long firstSeed(SuiteTest test) {
    return 1 + 100L * Math.floorMod(methodOf(test).hashCode(), 10_000);
  }

  /// Divides the rest of the budget among the tests that will probably have threads. A test gets
  /// its first seed even if nothing is left.
  private Duration share() {
    double withThreads = (progress.explored + 1.0) / (progress.outcomes.size() + 2);
    long others = Math.round(withThreads * Math.max(0, methodCount - methods.size()));
    return options.budget().minus(progress.spent).dividedBy(others + 1);
  }

  /// Reproduces and reports a suspicion, unless another test has done so.
  ///
  /// @param mayPass whether the test has passed in some way, so that it need not fail
  private Finding confirm(
      SuiteTest test,
      Exploration exploration,
      Exploration.Suspicion found,
      boolean mayPass,
      List<String> reports) {
    // The name is that of the report's file, and a replay must not overwrite another finding's.
    String id = ", finding " + Integer.toHexString(found.key().hashCode());
    String name = test.name() + (reports.isEmpty() && !seedProperties.isReplay() ? "" : id);
    TestCampaign campaign = exploration.reproduction(found, name);
    String replay = campaign.replay(found.seed());
    Code code = Code.of(found.kind(), found.stacks(), test);
    String acceptance =
        switch (found.kind()) {
          case RACE -> Race.nameIn(found.title());
          case FAILURE -> Accepted.flakyLine(test);
          case DEADLOCK -> "";
        };
    if (!progress.reported.add(found.key()) && mayPass) {
      return new Finding(found.kind(), found.title(), code, replay, "", acceptance);
    }
    boolean isRace = found.kind() == Finding.Kind.RACE;
    // Each repetition of an endless run would take until its timeout.
    Optional<String> report =
        found.isEndless() ? Optional.empty() : campaign.explain(found.seed(), !isRace);
    String remark =
        found.isEndless()
            ? "was stopped"
            : "has not repeated this, so the test also depends on something else";
    String brief =
        "%s\n%s  seed %d %s\n  again: %s"
            .formatted(found.title(), found.stacks().indent(2), found.seed(), remark, replay);
    String advice =
        "\n  if %s, add \"%s\" to %s"
            .formatted(
                isRace ? "the race is harmless" : "the test is at fault",
                ShownText.of(acceptance),
                Accepted.FILE);
    reports.add(report.orElse(ShownText.lines(brief)) + (acceptance.isEmpty() ? "" : advice));
    String page = report.isPresent() ? campaign.pageName() : "";
    return new Finding(found.kind(), found.title(), code, replay, page, acceptance);
  }

  /// @throws AssertionError if this JVM has tests with threads, but could simulate none of them
  public void requireSimulation() {
    Overview overview = new Overview(progress.outcomes);
    Map<String, Outcome> outside = overview.with(Treatment.OUTSIDE);
    outside.putAll(overview.with(Treatment.ALWAYS_FAILS));
    if (outside.isEmpty()
        || !progress.reports.isEmpty()
        || !overview.with(Treatment.SIMULATED).isEmpty()
        || !overview.with(Treatment.FLAKY).isEmpty()) {
      return;
    }
    String first = outside.keySet().iterator().next();
    throw verdict(
        "%s could simulate none of the tests with threads, such as %s: %s\n  to leave tests out, add \"skip: CLASS\" to %s"
            .formatted(
                SuiteFlag.NAME,
                ShownText.of(first),
                ShownText.of(outside.values().iterator().next().note()),
                Accepted.FILE));
  }

  /// Updates the index, and prints the summary of this JVM's tests so far.
  @Override
  public void close() {
    Overview overview = new Overview(progress.outcomes);
    String where;
    try {
      where = ": see " + Index.update(directory, progress.outcomes, seedProperties.isReplay());
    } catch (IOException e) {
      where = "; the index cannot be written to " + directory + " (" + e + ")";
    }
    SuiteFlag.console()
        .print(
            "dcore: %s%ndcore: %s%s%n"
                .formatted(overview.tests(), overview.findings(), ShownText.of(where)));
  }
}
