package dev.dcore.sim.campaign.jupiter;

import dev.dcore.sim.junit.SimulatedTest;
import org.junit.platform.engine.EngineDiscoveryRequest;
import org.junit.platform.engine.ExecutionRequest;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestEngine;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.EngineDescriptor;

/// The JUnit engine for [SimulatedTest], which JUnit finds as a service. An extension of Jupiter
/// would not do: it cannot keep other extensions, such as Spring's, from running in the real JVM.
@SuppressWarnings("exports") // Only JUnit calls it.
public final class SimulatorEngine implements TestEngine {
  static final String ID = "dcore-simulator";

  @Override
  public String getId() {
    return ID;
  }

  @Override
  public TestDescriptor discover(EngineDiscoveryRequest request, UniqueId id) {
    TestDescriptor root = new EngineDescriptor(id, "Simulator");
    TestDescriptor all;
    try {
      all = Jupiter.discover(request, id);
    } catch (RuntimeException | LinkageError _) {
      return root; // Either the build does not use Jupiter, or Jupiter reports the same problem.
    }
    SoakTag.warnIfExcluded(request, all);
    TestNode.copy(all, root, SimulatorEngine::claimIfSimulated);
    return root;
  }

  private static boolean claimIfSimulated(TestNode test) {
    boolean isSimulated =
        test.nearest(SimulatedTest.class).isPresent() || test.isEnclosedBy(SimulatedTest.class);
    if (isSimulated) {
      Takeover.claim(test.idInJupiter());
    }
    return isSimulated;
  }

  @Override
  public void execute(ExecutionRequest request) {
    new Execution(
            request.getEngineExecutionListener(),
            request.getConfigurationParameters(),
            () -> isCancelled(request))
        .execute(request.getRootTestDescriptor());
  }

  private static boolean isCancelled(ExecutionRequest request) {
    try {
      return request.getCancellationToken().isCancellationRequested();
    } catch (NoSuchMethodError _) {
      return false; // Only JUnit 6 can cancel.
    }
  }
}
