package dev.dcore.sim.campaign.jupiter;

import dev.dcore.sim.base.Warnings;
import dev.dcore.sim.campaign.suite.Suite;
import dev.dcore.sim.campaign.suite.SuiteTest;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.threads.Stacks;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.EngineExecutionListener;
import org.junit.platform.engine.ExecutionRequest;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestExecutionResult.Status;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.EngineDescriptor;
import org.junit.platform.engine.support.hierarchical.OpenTest4JAwareThrowableCollector;
import org.junit.platform.engine.support.hierarchical.ThrowableCollector;
import org.junit.platform.launcher.TestIdentifier;
import org.opentest4j.TestAbortedException;

/// Lets each engine run its tests as usual, and hands each one to the [Suite] before JUnit learns
/// its verdict. A test that fails or is skipped because Testcontainers finds no Docker gets its
/// verdict from the simulator.
final class SuiteExecution {
  /// Once a test has found no Docker, later ones may only say that their context has failed before.
  private static volatile boolean lacksDocker;

  private final ExecutionRequest request;
  private final EngineExecutionListener listener;
  private final Map<String, String> settings;
  private final Suite suite;
  private final EventQueue events = new EventQueue();

  /// The tests that have run in the seeds of another. TestNG, for example, can only select all
  /// invocations of a method.
  private final Set<String> covered = new TreeSet<>();

  private @Nullable TestDescriptor lastEnded;
  private @Nullable SuiteTest lastPassed;

  private SuiteExecution(ExecutionRequest request, Suite suite) {
    this.request = request;
    this.listener = request.getEngineExecutionListener();
    this.settings = Engines.settingsOf(request.getConfigurationParameters());
    this.suite = suite;
  }

  static void execute(ExecutionRequest request) {
    SuiteTree tree = (SuiteTree) request.getRootTestDescriptor();
    request.getEngineExecutionListener().executionStarted(tree);
    for (String setting : Engines.parallelism(request.getConfigurationParameters())) {
      Warnings.printOnce(
          "tests that need each other to run at once will fail: -Ddcore.simulate turns off "
              + setting);
    }
    ThrowableCollector result = new OpenTest4JAwareThrowableCollector();
    result.execute(
        () -> SuiteSession.execute(tree, suite -> new SuiteExecution(request, suite).run(tree)));
    request.getEngineExecutionListener().executionFinished(tree, result.toTestExecutionResult());
  }

  private void run(SuiteTree tree) {
    tree.execute(request, events.to(interceptor()));
    events.flush();
  }

  private EngineExecutionListener interceptor() {
    Class<EngineExecutionListener> type = EngineExecutionListener.class;
    EngineExecutionListener ofSkips =
        Engines.overriding(
            type,
            listener,
            "executionSkipped",
            with -> onSkipped((TestDescriptor) with[0], (String) with[1]));
    return Engines.overriding(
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
      if (!test.isOfSuite() || test.nearest(Seeds.class).isPresent()) {
        // It runs simulations itself.
      } else if (failure == null) {
        simulated.execute(() -> onPassed(test));
      } else if (lacksDocker) {
        simulated.execute(() -> simulateInstead(test, failure));
        result = TestExecutionResult.successful();
      } else {
        suite.onFailed(describe(test));
      }
    } else if (failure != null && lacksDocker && hasOnlyUnstartedChildren(node)) {
      simulateChildren(node, failure);
      result = TestExecutionResult.successful();
    } else if (failure != null) {
      TestNode container = TestNode.of(node);
      suite.onContainerFailed(
          container.className() + (container.isMethod() ? "." + container.methodName() : ""));
    } else if (lastPassed != null && isClassOf(node, lastPassed)) {
      SuiteTest last = lastPassed;
      simulated.execute(() -> suite.onTornDown(last));
    }
    lastEnded = node;
    listener.executionFinished(
        node, simulated.isEmpty() ? result : simulated.toTestExecutionResult());
    return node;
  }

  private void onPassed(TestNode node) {
    if (covered.contains(SuiteTree.originalId(node).toString())) {
      return;
    }
    TestProgram program = node.program(node.classPath(), settings);
    lastPassed = describe(node, program);
    try {
      suite.onPassed(lastPassed, events.isLate());
    } finally {
      program.reports().started().forEach(each -> covered.add(each.toString()));
    }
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
    return describe(node, node.program(node.classPath(), settings));
  }

  private static SuiteTest describe(TestNode node, TestProgram program) {
    return new SuiteTest(node.className(), node.methodName(), node.name(), program::target);
  }
}
