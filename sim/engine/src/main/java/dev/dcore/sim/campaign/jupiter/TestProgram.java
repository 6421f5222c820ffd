package dev.dcore.sim.campaign.jupiter;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.sim.campaign.runner.ProgramTarget;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.loading.ClassPath;
import dev.dcore.sim.machines.TestProcess;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.monitoring.events.Caveat;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.service.Trial;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.Stacks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.reporting.ReportEntry;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.opentest4j.TestAbortedException;

/// One JUnit test as a simulated program. Each run executes its whole lifecycle, from `@BeforeAll`
/// to `@AfterAll`, on the run's own copy of its classes.
///
/// @param engine the name of the class of the test's engine
/// @param id that engine's ID of the test
/// @param displayName the name under which the test is reported
/// @param settings JUnit's configuration parameters
/// @param failsOnRaces false for a `@Seeds` method, in which a data race is only a warning
/// @param reports receives what the runs execute and publish
record TestProgram(
    ClassPath path,
    String className,
    String engine,
    UniqueId id,
    String displayName,
    Map<String, String> settings,
    boolean failsOnRaces,
    Reports reports) {
  List<ReportEntry> entries() {
    return reports.entries();
  }

  ProgramTarget target(String name) {
    return target(name, failsOnRaces ? Simulated::failOnRaces : () -> {});
  }

  /// @param prepare is called at the start of each run
  ProgramTarget target(String name, Runnable prepare) {
    return IsolatedTest.target(name, path, className, _ -> run(prepare));
  }

  private void run(Runnable prepare) {
    prepare.run();
    Results results = new Results(this::onStarted, false);
    Engines.execute(
        engine, id, settings, results, reports.ofSeed(World.current().simulation().seed()));
    results.requireNotSkipped();
    if (results.tests.isEmpty()) {
      throw new AssertionError(
          "JUnit does not find this test in the run: its arguments must not depend on the seed,"
              + " and it cannot be a suspending function");
    }
  }

  /// A run selects an invocation by its index, and the seed may have reordered the arguments.
  private void onStarted(TestIdentifier test) {
    if (test.getUniqueIdObject().equals(id)
        && !World.maskIdentities(test.getDisplayName()).equals(World.maskIdentities(displayName))) {
      World world = World.current();
      world.warn(
          new Caveat(
              "the arguments of this test differ between seeds, so it may report the failure of other"
                  + " arguments: sort them\n  seed %s runs %s in place of %s"
                      .formatted(
                          world.simulation().seed(),
                          ShownText.of(test.getDisplayName()),
                          ShownText.of(displayName)),
              Caveat.Kind.GAP));
    }
  }

  /// Returns the invocations of a parameterized, repeated or dynamic test. The user's code provides
  /// them, so this takes a run of its own.
  List<TestIdentifier> invocations() {
    Map<String, String> listing = new TreeMap<>(settings);
    listing.put(TestProcess.LISTING, "true");
    Results results = new Results(_ -> {}, true);
    TestProcess.Body list =
        _ -> {
          Simulated.preempt(Preemption.NONE);
          Simulated.heal();
          Engines.execute(engine, id, listing, results);
        };
    Simulated.Outcome outcome =
        Simulated.attempt(
            new Trial(1, 0, FaultChoice.DRAWN, _ -> {}),
            new IsolatedTest(path, className, Preemption.SYNCHRONIZATION, list));
    if (!outcome.why().isEmpty()) {
      throw new AssertionError(outcome.why() + "\n" + outcome.details());
    } else if (results.tests.isEmpty()) {
      results.requireNotSkipped();
    }
    return results.tests;
  }

  /// Collects what the engine reports, and fails the run at the first failure.
  private final class Results implements TestExecutionListener {
    final List<TestIdentifier> tests = new ArrayList<>();
    private final Consumer<TestIdentifier> onStarted;
    private final boolean isListing;
    private @Nullable String whySkipped;

    /// @param isListing whether the tests' own failures are ignored. A listing skips only those
    ///   that have the annotation
    Results(Consumer<TestIdentifier> onStarted, boolean isListing) {
      this.isListing = isListing;
      this.onStarted = onStarted;
    }

    @Override
    public void executionStarted(TestIdentifier node) {
      if (node.isTest()) {
        onStarted.accept(node);
      }
    }

    @Override
    public void executionSkipped(TestIdentifier node, String reason) {
      note(node);
      onSkipped(node, reason);
    }

    @Override
    public void executionFinished(TestIdentifier node, TestExecutionResult result) {
      note(node);
      if (result.getStatus() == TestExecutionResult.Status.FAILED
          && !(isListing && node.isTest())) {
        fail(result.getThrowable().orElseThrow());
      } else if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
        onSkipped(
            node, result.getThrowable().map(Throwable::getMessage).orElse("the test is aborted"));
      }
    }

    /// An engine that cannot select a single test also runs others.
    private void onSkipped(TestIdentifier node, String reason) {
      if (id.hasPrefix(node.getUniqueIdObject()) || node.getUniqueIdObject().hasPrefix(id)) {
        whySkipped = reason;
      }
    }

    private static void fail(Throwable thrown) {
      Carrier carrier = Objects.requireNonNull(Carrier.current());
      if (Stream.of(thrown.getStackTrace()).anyMatch(Stacks::isUsers)) {
        carrier.fail(thrown);
        return;
      }
      // JUnit or an extension has thrown it. For a timeout, the suppressed interrupt has the line.
      Throwable[] suppressed = thrown.getSuppressed();
      String line =
          suppressed.length == 0 ? "" : " (" + Stacks.line(suppressed[0].getStackTrace()) + ")";
      carrier.fail(thrown + line, thrown);
    }

    private void note(TestIdentifier node) {
      if (node.isTest()) {
        tests.add(node);
      }
    }

    void requireNotSkipped() {
      if (whySkipped != null) {
        throw new TestAbortedException(whySkipped);
      }
    }
  }
}
