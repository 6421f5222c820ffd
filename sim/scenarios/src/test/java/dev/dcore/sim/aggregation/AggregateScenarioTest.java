package dev.dcore.sim.aggregation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.internal.protocols.aggregation.Aggregation;
import dev.dcore.kernel.internal.protocols.aggregation.Series;
import dev.dcore.kernel.internal.protocols.aggregation.Summary;
import dev.dcore.sim.Campaign;
import dev.dcore.sim.measure.MeasuredCluster;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.RunResult;
import dev.dcore.sim.transport.NetworkTap;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the guarantees of cluster-wide aggregation.
class AggregateScenarioTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  @Test
  void nothingCountsTwiceAndResultsAreExactAfterAllFaults() {
    new Campaign()
        .scenario(4, "./dcore sim aggregate --nodes 6 --seed ", seed -> run(seed, 6, false));
  }

  /// The long form of the test above.
  @Test
  @Tag("slow")
  @Tag("soak")
  @Tag("soak-only")
  void guaranteesHoldUnderSwarmFaults() {
    Campaign campaign = new Campaign();
    for (int nodes : new int[] {2, 5, 16}) {
      String replay = "./dcore sim aggregate --swarm --nodes " + nodes + " --seed ";
      campaign.scenario(50, replay, seed -> run(seed, nodes, true));
    }
    campaign.assertEveryFaultHappened();
  }

  @Test
  void aNodeThatStartsSlowlyIsNotBlamedForAnOldSample() {
    assertEquals(List.of(), run(26, 2, true).violations());
  }

  /// Restarted, it would match the old table that the others hold, which predates a stopped clock.
  @Test
  void theMemberThatIsKilledAfterTheFaultsStaysDown() {
    assertEquals(List.of(), run(728252069, 5, true).violations());
  }

  @Test
  void onePublisherWakesAllAndTheClusterIsSilentWithoutOne() {
    Simulation cluster = start(12);
    SimProcess publisher = cluster.processes().getLast();
    assertEquals(0, requestsIn(cluster, 5));

    publish(publisher, 7);
    cluster.runFor(2 * SECOND);
    cluster.processes().forEach(node -> assertEquals(1, covered(node), node.name()));
    assertTrue(requestsIn(cluster, 1) > 0);

    publish(publisher);
    cluster.runFor(40 * SECOND);
    cluster.processes().forEach(node -> assertEquals(0, covered(node), node.name()));
    assertEquals(0, requestsIn(cluster, 5));
  }

  @Test
  void aRestartedMemberHidesNoOtherMember() {
    Simulation cluster = start(12);
    List<SimProcess> nodes = cluster.processes();
    nodes.forEach(node -> publish(node, 1));
    for (SimProcess restarted : nodes.subList(1, 5)) {
      cluster.runFor(3 * SECOND);
      restarted.kill();
      restarted.start();
      for (int step = 0; step < 30; step++) {
        cluster.runFor(SECOND / 10);
        for (SimProcess node : nodes) {
          assertTrue(node.equals(restarted) || covered(node) >= 11, node.name());
        }
      }
      publish(restarted, 1);
    }
  }

  @Test
  void eightTimesTheMembersLessThanTripleAMembersTraffic() {
    double small = meanTraffic(8);
    double large = meanTraffic(64);
    assertTrue(small > 0 && large < 3 * small, small + " and " + large + " bytes a second");
  }

  private static double meanTraffic(int nodes) {
    AggregateSpread cluster = new AggregateSpread(nodes, 1);
    double _ = cluster.publish(1);
    double seconds = cluster.publish(2);
    assertTrue(seconds < 2, "a change takes " + seconds + " s");
    return cluster.traffic(Duration.ofSeconds(3)).stream().mapToDouble(each -> each).sum() / nodes;
  }

  private static RunResult run(long seed, int nodes, boolean swarm) {
    var settings = AggregateScenario.Settings.of(seed, nodes, swarm);
    return new AggregateScenario(settings, RunChoices.plain()).run();
  }

  private static Simulation start(int nodes) {
    MeasuredCluster cluster = new MeasuredCluster(1, nodes, SwimConfig.DEFAULT);
    cluster.simulation().processes().forEach(node -> node.services(List.of(Aggregation::new)));
    assertTrue(cluster.bootstrap(60 * SECOND).isPresent());
    return cluster.simulation();
  }

  private static void publish(SimProcess node, double... values) {
    node.ask(new Aggregation.Publish("load", Summary.of(values)), _ -> {});
  }

  private static int covered(SimProcess node) {
    Series series = AggregateChecker.read(node).series().get("load");
    return series == null ? 0 : series.all().members();
  }

  private static int requestsIn(Simulation cluster, int seconds) {
    int[] requests = {0};
    NetworkTap tap =
        new NetworkTap() {
          @Override
          public void streamFrame(int from, int to, byte[] frame) {
            if (new String(frame, StandardCharsets.ISO_8859_1).contains("dcore.aggregate")) {
              requests[0]++;
            }
          }
        };
    cluster.network().tap(tap);
    cluster.runFor(seconds * SECOND);
    cluster.network().tap(NetworkTap.NONE);
    return requests[0];
  }
}
