package dev.dcore.sim.campaign.jupiter;

import dev.dcore.sim.campaign.runner.TestCampaign;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.runtime.Preemption;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.junit.jupiter.api.Disabled;
import org.junit.platform.engine.ConfigurationParameters;
import org.junit.platform.engine.EngineExecutionListener;
import org.junit.platform.engine.ExecutionRequest;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.hierarchical.OpenTest4JAwareThrowableCollector;
import org.junit.platform.engine.support.hierarchical.ThrowableCollector;
import org.junit.platform.launcher.TestIdentifier;
import org.opentest4j.TestAbortedException;

/// Runs a campaign for each test of a tree, and reports the results to JUnit. Tests run one at a
/// time, because a campaign already uses all processors.
final class Execution {
  private final ExecutionRequest request;
  private final EngineExecutionListener listener;
  private final ConfigurationParameters parameters;
  private final BiConsumer<TestNode, TestProgram> campaign;
  private final Function<TestProgram, List<TestIdentifier>> listing;

  /// For tests with [SimulatedTest].
  Execution(ExecutionRequest request) {
    this(request, Execution::runSeeds, TestProgram::invocations);
  }

  /// @param campaign throws unless the test passes
  /// @param listing returns the invocations of a method
  Execution(
      ExecutionRequest request,
      BiConsumer<TestNode, TestProgram> campaign,
      Function<TestProgram, List<TestIdentifier>> listing) {
    this.listing = listing;
    this.campaign = campaign;
    this.request = request;
    this.listener = request.getEngineExecutionListener();
    this.parameters = request.getConfigurationParameters();
  }

  private boolean isCancelled() {
    try {
      return request.getCancellationToken().isCancellationRequested();
    } catch (NoSuchMethodError _) {
      return false; // Only JUnit 6 can cancel.
    }
  }

  void execute(TestDescriptor node) {
    Optional<String> whySkipped =
        node instanceof TestNode test ? whySkipped(test) : Optional.empty();
    if (whySkipped.isPresent()) {
      listener.executionSkipped(node, whySkipped.get());
      return;
    }
    listener.executionStarted(node);
    ThrowableCollector result = new OpenTest4JAwareThrowableCollector();
    result.execute(() -> run(node));
    listener.executionFinished(node, result.toTestExecutionResult());
  }

  /// Saves the seeds of a `@Disabled` test. Jupiter evaluates all other conditions inside each run,
  /// and this one too if an IDE may have deactivated it.
  private Optional<String> whySkipped(TestNode node) {
    if (isCancelled()) {
      return Optional.of("the build has cancelled the tests");
    } else if (!TestNode.isOfJupiter(node)) {
      return Optional.empty();
    }
    return node.nearest(Disabled.class)
        .filter(_ -> parameters.get("junit.jupiter.conditions.deactivate").isEmpty())
        .map(it -> it.value().isBlank() ? node.getDisplayName() + " is @Disabled" : it.value());
  }

  private void run(TestDescriptor node) {
    if (!(node instanceof TestNode test && (test.isMethod() || test.isTest()))) {
      node.getChildren().forEach(this::execute);
      return;
    }
    if (test.isAnnotated() && test.nearest(SimulatedTest.class).isEmpty()) {
      throw new IllegalStateException(
          test.method().getClassName()
              + " does not inherit @SimulatedTest: annotate a static nested class itself, or move it out");
    }
    TestProgram program = test.program(test.classPath(), Engines.settingsOf(parameters));
    if (test.isTest()) {
      try {
        campaign.accept(test, program);
      } finally {
        program.entries().forEach(entry -> listener.reportingEntryPublished(test, entry));
      }
      return;
    }
    for (TestIdentifier each : listing.apply(program)) {
      TestNode invocation = test.add(each);
      listener.dynamicTestRegistered(invocation);
      execute(invocation);
    }
  }

  private static void runSeeds(TestNode test, TestProgram program) {
    Optional<Seeds> older = test.nearest(Seeds.class);
    int count =
        older.map(Seeds::value).orElse(test.nearest(SimulatedTest.class).orElseThrow().seeds());
    if (count <= 0) {
      throw new IllegalArgumentException("@SimulatedTest needs at least one seed, not " + count);
    }
    long first = older.map(Seeds::first).orElse(1L);
    Optional<String> whySkipped =
        new TestCampaign(
                program.className(), test.method().getMethodName(), program.target(test.name()))
            .run(first, count, FaultChoice.DRAWN, Preemption.SYNCHRONIZATION);
    if (whySkipped.isPresent()) {
      throw new TestAbortedException(whySkipped.get());
    }
  }
}
