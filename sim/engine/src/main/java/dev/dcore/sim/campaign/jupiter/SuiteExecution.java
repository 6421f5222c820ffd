package dev.dcore.sim.campaign.jupiter;

import dev.dcore.sim.base.Warnings;
import dev.dcore.sim.campaign.suite.Suite;
import dev.dcore.sim.campaign.suite.SuiteTest;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.loading.ClassPath;
import dev.dcore.sim.threads.Stacks;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.EngineExecutionListener;
import org.junit.platform.engine.ExecutionRequest;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestExecutionResult.Status;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.EngineDescriptor;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.engine.support.hierarchical.OpenTest4JAwareThrowableCollector;
import org.junit.platform.engine.support.hierarchical.ThrowableCollector;
import org.junit.platform.launcher.TestIdentifier;
import org.opentest4j.TestAbortedException;

/// Lets Jupiter run its tests as usual, and hands each one to the [Suite] before JUnit learns its
/// verdict. A test that fails or is skipped because Testcontainers finds no Docker gets its verdict
/// from the simulator.
final class SuiteExecution {
  /// Once a test has found no Docker, later ones may only say that their context has failed before.
  private static volatile boolean lacksDocker;

  private final ExecutionRequest request;
  private final EngineExecutionListener listener;
  private final Map<String, String> settings;
  private final Suite suite;
  private @Nullable TestDescriptor lastEnded;
  private @Nullable SuiteTest lastPassed;

  private SuiteExecution(ExecutionRequest request, Suite suite) {
    this.request = request;
    this.listener = request.getEngineExecutionListener();
    this.settings = Jupiter.settingsOf(request.getConfigurationParameters());
    this.suite = suite;
  }

  static void execute(ExecutionRequest request) {
    long methods =
        request.getRootTestDescriptor().getDescendants().stream()
            .filter(TestNode::hasMethodSource)
            .count();
    Suite suite;
    try {
      suite = new Suite(System.getProperties(), methods);
    } catch (IllegalArgumentException invalid) {
      EngineExecutionListener listener = request.getEngineExecutionListener();
      listener.executionStarted(request.getRootTestDescriptor());
      listener.executionFinished(
          request.getRootTestDescriptor(), TestExecutionResult.failed(invalid));
      return;
    }
    if (request.getConfigurationParameters().getBoolean(Jupiter.PARALLEL).orElse(false)) {
      Warnings.print(
          "tests that need each other to run at once will fail: -Ddcore.simulate turns off "
              + Jupiter.PARALLEL);
    }
    try (suite) {
      Jupiter.executePlainly(request, new SuiteExecution(request, suite).interceptor());
    }
  }

  private EngineExecutionListener interceptor() {
    Class<EngineExecutionListener> type = EngineExecutionListener.class;
    EngineExecutionListener ofSkips =
        Jupiter.overriding(
            type,
            listener,
            "executionSkipped",
            with -> onSkipped((TestDescriptor) with[0], (String) with[1]));
    return Jupiter.overriding(
        type,
        ofSkips,
        "executionFinished",
        with -> onFinished((TestDescriptor) with[0], (TestExecutionResult) with[1]));
  }

  private TestDescriptor onSkipped(TestDescriptor node, String reason) {
    if (node.isContainer() && reason.contains("Docker is not available")) {
      listener.executionStarted(node);
      simulateChildren(node, new TestAbortedException(reason));
      listener.executionFinished(node, TestExecutionResult.successful());
    } else {
      listener.executionSkipped(node, reason);
    }
    lastEnded = node;
    return node;
  }

  private TestDescriptor onFinished(TestDescriptor node, TestExecutionResult plain) {
    Throwable failure =
        plain.getStatus() == Status.FAILED ? plain.getThrowable().orElse(null) : null;
    lacksDocker |= failure != null && Stacks.causes(failure).anyMatch(SuiteExecution::missesDocker);
    boolean _ = Thread.interrupted(); // A test may leave it set. JUnit clears it next, too.
    ThrowableCollector simulated = new OpenTest4JAwareThrowableCollector();
    TestExecutionResult result = plain;
    if (node.isTest() && plain.getStatus() != Status.ABORTED) {
      TestNode test = TestNode.of(node);
      if (test.nearest(Seeds.class).isPresent()) {
        // It runs simulations itself.
      } else if (failure == null) {
        simulated.execute(() -> onPassed(describe(test)));
      } else if (lacksDocker) {
        simulated.execute(() -> simulateInstead(test, failure));
        result = TestExecutionResult.successful();
      } else {
        suite.onFailed(describe(test));
      }
    } else if (failure != null && lacksDocker && hasOnlyUnstartedChildren(node)) {
      simulateChildren(node, failure);
      result = TestExecutionResult.successful();
    } else if (failure == null && lastPassed != null && isClassOf(node, lastPassed)) {
      SuiteTest last = lastPassed;
      simulated.execute(() -> suite.onTornDown(last));
    }
    lastEnded = node;
    listener.executionFinished(
        node, simulated.isEmpty() ? result : simulated.toTestExecutionResult());
    return node;
  }

  private void onPassed(SuiteTest test) {
    lastPassed = test;
    suite.onPassed(test);
  }

  /// Whether a node is the class of a test, or a class that encloses it.
  private static boolean isClassOf(TestDescriptor node, SuiteTest test) {
    return node.getSource().orElse(null) instanceof ClassSource type
        && (test.type() + "$").startsWith(type.getClassName() + "$");
  }

  private static boolean missesDocker(Throwable thrown) {
    return String.valueOf(thrown.getMessage())
        .matches("(?s).*find a (valid )?Docker environment.*");
  }

  private boolean hasOnlyUnstartedChildren(TestDescriptor node) {
    return !node.getChildren().isEmpty()
        && (lastEnded == null || !lastEnded.getUniqueId().hasPrefix(node.getUniqueId()));
  }

  private void simulateChildren(TestDescriptor node, Throwable plain) {
    TestDescriptor copy = new EngineDescriptor(node.getUniqueId(), node.getDisplayName());
    TestNode.copy(node, copy, _ -> true);
    Execution execution =
        new Execution(request, (test, _) -> simulateInstead(test, plain), it -> list(it, plain));
    copy.getChildren().forEach(execution::execute);
  }

  private static List<TestIdentifier> list(TestProgram method, Throwable plain) {
    try {
      return method.invocations();
    } catch (AssertionError _) {
      throw SuiteExecution.<RuntimeException>rethrow(plain);
    }
  }

  /// Throws the plain run's exception, unless the test passes with a simulated container. The index
  /// says why it does not.
  private void simulateInstead(TestNode test, Throwable plain) {
    if (!suite.onDockerMissing(describe(test))) {
      throw SuiteExecution.<RuntimeException>rethrow(plain);
    }
  }

  @SuppressWarnings("unchecked") // JUnit accepts any exception as a verdict.
  private static <T extends Throwable> RuntimeException rethrow(Throwable thrown) throws T {
    throw (T) thrown;
  }

  private SuiteTest describe(TestNode node) {
    MethodSource method = node.method();
    TestProgram program = node.program(ClassPath.of(method.getJavaClass()), settings);
    return new SuiteTest(
        method.getClassName(), method.getMethodName(), node.name(), program::target);
  }
}
