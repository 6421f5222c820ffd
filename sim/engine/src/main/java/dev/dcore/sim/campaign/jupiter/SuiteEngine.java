package dev.dcore.sim.campaign.jupiter;

import org.junit.platform.engine.EngineDiscoveryRequest;
import org.junit.platform.engine.ExecutionRequest;
import org.junit.platform.engine.TestDescriptor;

/// The JUnit engine for `-Ddcore.simulate`, which takes all tests of other engines that the
/// [SimulatorEngine] does not. Without that property it has no tests.
@SuppressWarnings("exports") // Only JUnit calls it.
public final class SuiteEngine extends PortableEngine {
  static final String ID = "dcore-suite";

  @Override
  public String getId() {
    return ID;
  }

  @Override
  TestDescriptor discover(EngineDiscoveryRequest request, TestDescriptor root) {
    return Discovery.ofOrdinary(request, root);
  }

  @Override
  void executeTests(ExecutionRequest request) {
    SuiteExecution.execute(request);
  }
}
