package dev.dcore.sim.campaign.jupiter;

import org.junit.platform.engine.EngineDiscoveryRequest;
import org.junit.platform.engine.ExecutionRequest;
import org.junit.platform.engine.TestDescriptor;

/// The JUnit engine for `@SimulatedTest`, which JUnit finds as a service. An extension of Jupiter
/// would not do: it cannot keep other extensions, such as Spring's, from running in the real JVM.
@SuppressWarnings("exports") // Only JUnit calls it.
public final class SimulatorEngine extends PortableEngine {
  static final String ID = "dcore-simulator";

  @Override
  public String getId() {
    return ID;
  }

  @Override
  TestDescriptor discover(EngineDiscoveryRequest request, TestDescriptor root) {
    return Discovery.ofAnnotated(request, root);
  }

  @Override
  void executeTests(ExecutionRequest request) {
    new Execution(request).execute(request.getRootTestDescriptor());
  }
}
