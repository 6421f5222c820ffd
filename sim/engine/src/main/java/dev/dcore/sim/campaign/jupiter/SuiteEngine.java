package dev.dcore.sim.campaign.jupiter;

import dev.dcore.sim.base.Jdk;
import dev.dcore.sim.base.SuiteFlag;
import java.util.Optional;
import org.junit.platform.engine.EngineDiscoveryRequest;
import org.junit.platform.engine.ExecutionRequest;
import org.junit.platform.engine.TestDescriptor;

/// The JUnit engine for `-Ddcore.simulate`, which takes all tests of other engines that the
/// [SimulatorEngine] does not. Without that property it has no tests.
@SuppressWarnings("exports") // Only JUnit calls it.
public final class SuiteEngine extends PortableEngine {
  static final String ID = "dcore-suite";

  private static final String LAUNCHER_SINCE_1_10 =
      "org/junit/platform/launcher/LauncherInterceptor.class";

  @Override
  public String getId() {
    return ID;
  }

  @Override
  TestDescriptor discover(EngineDiscoveryRequest request, TestDescriptor root) {
    return SuiteFlag.isSet() && !obstacle().isPresent()
        ? Discovery.ofOrdinary(request, root)
        : root;
  }

  /// An old launcher ignores both our filter and a failed discovery, so this fails the execution.
  @Override
  Optional<String> obstacle() {
    if (!SuiteFlag.isSet()) {
      return Optional.empty();
    } else if (!Jdk.isSupported()) {
      return Optional.of(Jdk.neededBy(SuiteFlag.NAME));
    } else if (SuiteEngine.class.getClassLoader().getResource(LAUNCHER_SINCE_1_10) == null) {
      return Optional.of(
          SuiteFlag.NAME + " needs JUnit 5.10 or later, and with Maven, Surefire 3 or later");
    }
    return Optional.empty();
  }

  @Override
  void executeTests(ExecutionRequest request) {
    SuiteExecution.execute(request);
  }
}
