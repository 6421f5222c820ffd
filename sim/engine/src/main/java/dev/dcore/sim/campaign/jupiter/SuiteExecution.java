package dev.dcore.sim.campaign.jupiter;

import dev.dcore.sim.campaign.suite.Suite;
import dev.dcore.sim.campaign.suite.SuiteTest;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.loading.ClassPath;
import java.util.Map;
import org.junit.platform.engine.EngineExecutionListener;
import org.junit.platform.engine.ExecutionRequest;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.engine.support.hierarchical.OpenTest4JAwareThrowableCollector;
import org.junit.platform.engine.support.hierarchical.ThrowableCollector;

/// Lets Jupiter run its tests as usual, and hands each one that passes to the [Suite] before JUnit
/// learns its verdict.
final class SuiteExecution {
  private final EngineExecutionListener listener;
  private final Map<String, String> settings;
  private final Suite suite;

  private SuiteExecution(ExecutionRequest request, Suite suite) {
    this.listener = request.getEngineExecutionListener();
    this.settings = Jupiter.settingsOf(request.getConfigurationParameters());
    this.suite = suite;
  }

  static void execute(ExecutionRequest request) {
    long methods =
        request.getRootTestDescriptor().getDescendants().stream()
            .filter(each -> each.getSource().orElse(null) instanceof MethodSource)
            .count();
    try (Suite suite = new Suite(System.getProperties(), methods)) {
      SuiteExecution execution = new SuiteExecution(request, suite);
      Jupiter.executePlainly(
          request,
          Jupiter.overriding(
              EngineExecutionListener.class,
              execution.listener,
              "executionFinished",
              arguments -> {
                execution.onFinished(
                    (TestDescriptor) arguments[0], (TestExecutionResult) arguments[1]);
                return null;
              }));
    }
  }

  private void onFinished(TestDescriptor node, TestExecutionResult plain) {
    ThrowableCollector simulated = new OpenTest4JAwareThrowableCollector();
    if (node.isTest() && plain.getStatus() != TestExecutionResult.Status.ABORTED) {
      simulated.execute(() -> explore(TestNode.of(node), plain));
    }
    listener.executionFinished(
        node, simulated.isEmpty() ? plain : simulated.toTestExecutionResult());
  }

  private void explore(TestNode node, TestExecutionResult plain) {
    if (node.nearest(Seeds.class).isPresent()) {
      return; // It runs simulations itself.
    }
    MethodSource method = node.method();
    TestProgram program = node.program(ClassPath.of(method.getJavaClass()), settings);
    SuiteTest test =
        new SuiteTest(method.getClassName(), method.getMethodName(), node.name(), program::target);
    if (plain.getStatus() == TestExecutionResult.Status.SUCCESSFUL) {
      suite.onPassed(test);
    } else {
      suite.onFailed(test);
    }
  }
}
