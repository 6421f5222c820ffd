package dev.dcore.sim.campaign.jupiter;

import static dev.dcore.sim.campaign.jupiter.SimulatorEngineTest.expect;
import static dev.dcore.sim.campaign.jupiter.SimulatorEngineTest.run;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.dcore.samples.ClusterSample;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated // A simulated test sees the JVM's system properties.
@Tag("slow")
final class SimulatedClusterSampleTest {
  @Test
  void aTestStartsNodes() {
    expect(run(selectClass(ClusterSample.class)), "\\S+ SUCCESSFUL");
  }
}
