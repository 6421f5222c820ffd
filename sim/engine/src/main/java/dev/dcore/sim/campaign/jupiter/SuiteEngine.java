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

  /// That class has come with JUnit Platform 1.10.
  private static final boolean IS_LAUNCHER_OLD =
      SuiteEngine.class
              .getClassLoader()
              .getResource("org/junit/platform/launcher/LauncherInterceptor.class")
          == null;

  @Override
  public String getId() {
    return ID;
  }

  @Override
  TestDescriptor discover(EngineDiscoveryRequest request, TestDescriptor root) {
    return SuiteFlag.isSet() ? Discovery.ofOrdinary(request, root) : root;
  }

  @Override
  Optional<String> obstacle() {
    if (!SuiteFlag.isSet()) {
      return Optional.empty();
    } else if (!Jdk.isSupported()) {
      return Optional.of(Jdk.neededBy(SuiteFlag.NAME));
    } else if (IS_LAUNCHER_OLD) {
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
