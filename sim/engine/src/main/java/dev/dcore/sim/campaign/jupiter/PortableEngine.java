package dev.dcore.sim.campaign.jupiter;

import dev.dcore.sim.base.Jdk;
import java.util.Optional;
import org.junit.platform.engine.EngineDiscoveryRequest;
import org.junit.platform.engine.EngineExecutionListener;
import org.junit.platform.engine.ExecutionRequest;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestEngine;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.EngineDescriptor;

/// An engine that has no tests on an older [Jdk].
abstract class PortableEngine implements TestEngine {
  /// Adds tests to the empty root, or returns another root with the same ID.
  abstract TestDescriptor discover(EngineDiscoveryRequest request, TestDescriptor root);

  /// Returns why the engine must fail the build. It then has only one test, which says so, since
  /// Surefire 2 ignores our filter and the failures of an engine itself.
  Optional<String> obstacle() {
    return Optional.empty();
  }

  /// Is called only if there are tests.
  abstract void executeTests(ExecutionRequest request);

  @Override
  public final TestDescriptor discover(EngineDiscoveryRequest request, UniqueId id) {
    TestDescriptor root = new EngineDescriptor(id, "Simulator");
    if (obstacle().isPresent()) {
      root.addChild(
          new EngineDescriptor(id.append("test", "prerequisites"), "prerequisites") {
            @Override
            public Type getType() {
              return Type.TEST;
            }
          });
      return root;
    }
    return Jdk.isSupported() ? discover(request, root) : root;
  }

  @Override
  public final void execute(ExecutionRequest request) {
    TestDescriptor root = request.getRootTestDescriptor();
    if (!root.getChildren().isEmpty() && !obstacle().isPresent()) {
      executeTests(request);
      return;
    }
    EngineExecutionListener listener = request.getEngineExecutionListener();
    listener.executionStarted(root);
    for (TestDescriptor test : root.getChildren()) {
      listener.executionStarted(test);
      listener.executionFinished(
          test, TestExecutionResult.failed(new IllegalStateException(obstacle().orElse(null))));
    }
    listener.executionFinished(root, TestExecutionResult.successful());
  }
}
