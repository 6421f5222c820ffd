package dev.dcore.sim.campaign.jupiter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectUniqueId;

import dev.dcore.samples.Samples;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.AbstractTestDescriptor;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

@Isolated
final class SelectionTest {

  @Test
  void anAnnotatedTestOfAnotherEngineIsRefused() {
    UniqueId id = UniqueId.forEngine("junit-vintage").append("test", "withdraws");
    TestDescriptor test =
        new AbstractTestDescriptor(
            id, "withdraws", MethodSource.from(Samples.Race.class.getName(), "withdraws")) {
          @Override
          public Type getType() {
            return Type.TEST;
          }
        };

    var error = assertThrows(IllegalStateException.class, () -> new Takeover().apply(test));

    assertTrue(error.getMessage().endsWith("withdraws is a test of junit-vintage"));
  }

  @Test
  void surefireRerunsASimulatedTestUnderTheSameClassName() {
    Properties original = (Properties) System.getProperties().clone();
    System.setProperty("surefire.test.class.path", "");
    try {
      TestIdentifier all = simulatedClass(selectClass(Samples.Mixed.class));
      UniqueId failed = all.getUniqueIdObject().append("method", "simulated()");

      assertTrue(all.getSource().toString().contains("Mixed-simulated"), all::toString);
      assertEquals(all.getSource(), simulatedClass(selectUniqueId(failed)).getSource());
    } finally {
      System.setProperties(original);
    }
  }

  private static TestIdentifier simulatedClass(DiscoverySelector selector) {
    TestPlan plan =
        LauncherFactory.create()
            .discover(LauncherDiscoveryRequestBuilder.request().selectors(selector).build());
    return plan.getChildren(UniqueId.forEngine(SimulatorEngine.ID)).iterator().next();
  }
}
