package dev.dcore.sim.jupiter;

import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.loading.ClassPath;
import java.util.Optional;
import org.junit.jupiter.api.Disabled;
import org.junit.platform.engine.ConfigurationParameters;
import org.junit.platform.engine.EngineExecutionListener;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.hierarchical.OpenTest4JAwareThrowableCollector;
import org.junit.platform.engine.support.hierarchical.ThrowableCollector;
import org.junit.platform.launcher.TestIdentifier;

/// Runs a campaign for each test of a tree, and reports the results to JUnit. Tests run one at a
/// time, because a campaign already uses all processors.
record Execution(EngineExecutionListener listener, ConfigurationParameters parameters) {
  void execute(TestDescriptor node) {
    Optional<String> whyDisabled =
        node instanceof TestNode test ? whyDisabled(test) : Optional.empty();
    if (whyDisabled.isPresent()) {
      listener.executionSkipped(node, whyDisabled.get());
      return;
    }
    listener.executionStarted(node);
    ThrowableCollector result = new OpenTest4JAwareThrowableCollector();
    result.execute(() -> run(node));
    listener.executionFinished(node, result.toTestExecutionResult());
  }

  /// Saves the seeds of a `@Disabled` test. Jupiter evaluates all other conditions inside each run,
  /// and this one too if an IDE may have deactivated it.
  private Optional<String> whyDisabled(TestNode node) {
    return node.nearest(Disabled.class)
        .filter(_ -> parameters.get("junit.jupiter.conditions.deactivate").isEmpty())
        .map(it -> it.value().isBlank() ? node.getDisplayName() + " is @Disabled" : it.value());
  }

  private void run(TestDescriptor node) {
    if (!(node instanceof TestNode test && test.isMethod())) {
      node.getChildren().forEach(this::execute);
      return;
    }
    TestProgram program =
        test.program(ClassPath.of(test.method().getJavaClass()), Jupiter.settingsOf(parameters));
    if (test.isTest()) {
      runSeeds(test, program);
      return;
    }
    for (TestIdentifier each : program.invocations()) {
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
    var guard =
        new dev.dcore.sim.loading.ReuseGuard("-Ddcore.seeds.reuse=false", System.err::println);
    dev.dcore.sim.runtime.ParallelSeeds.check(
        dev.dcore.sim.runtime.ParallelSeeds.chosen(first, count),
        seed -> "-Ddcore.seed=" + seed,
        seed -> {
          var outcome =
              guard
                  .run(
                      seed,
                      () ->
                          dev.dcore.sim.program.Simulated.attempt(
                              new dev.dcore.sim.service.Trial(
                                  seed, 0, dev.dcore.sim.chaos.FaultChoice.DRAWN, _ -> {}),
                              program),
                      it ->
                          new dev.dcore.sim.loading.ReuseGuard.Verdict(
                              it.why().isEmpty() ? null : it.why(), false))
                  .result();
          if (outcome.skipped()) {
            throw new org.opentest4j.TestAbortedException(outcome.details());
          } else if (!outcome.why().isEmpty()) {
            throw new AssertionError(outcome.why() + "\n" + outcome.details());
          }
        });
  }
}
