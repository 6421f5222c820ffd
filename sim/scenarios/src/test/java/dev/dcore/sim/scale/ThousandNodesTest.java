package dev.dcore.sim.scale;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.Dcore;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.Setting;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.node.internal.base.metrics.Health;
import dev.dcore.node.internal.members.MembersFeature;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.scale.Census.Cost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs a cluster of the largest supported size, in which five members have a replica. All members
/// register a service and follow a setting. Then a tenth of them and the leader crash.
@Tag("slow")
@Tag("soak")
class ThousandNodesTest {
  private static final int REPLICAS = 5;

  /// The short form of the test below.
  @Test
  void twentyFourMembersRecover() {
    var _ = idleCostOfRun(24);
  }

  @Test
  @Tag("soak-only")
  void aThousandMembersRecoverAndIdleAtTwiceTheCostOf48AtMost() {
    Cost small = idleCostOfRun(48);
    Cost large = idleCostOfRun(Integer.getInteger("dcore.members", 1_000));

    String growth = "from " + small + " to " + large;
    assertTrue(large.connections() <= 2 * small.connections(), growth);
    assertTrue(large.messagesPerSecond() <= 2 * small.messagesPerSecond(), growth);
    assertTrue(large.kilobytesPerSecond() <= 2 * small.kilobytesPerSecond(), growth);
  }

  /// Runs all stages, and returns the idle cost of a member without a replica.
  private static Cost idleCostOfRun(int members) {
    List<String> report = new ArrayList<>(List.of(members + " members"));
    try {
      return LargeCluster.simulate(cluster -> new Run(cluster, report).run(members));
    } finally {
      System.out.println(String.join("\n  ", report));
    }
  }

  private static final class Run {
    private final LargeCluster cluster;
    private final List<String> report;
    private final Map<Node, Setting<Integer>> settings = new LinkedHashMap<>();
    private final List<Node> replicas = new ArrayList<>();
    private final List<Node> others = new ArrayList<>();

    Run(LargeCluster cluster, List<String> report) {
      this.cluster = cluster;
      this.report = report;
    }

    Cost run(int members) throws Exception {
      stage("start", () -> start(members));
      stage("register services", cluster::registerServices);
      stage("follow a setting", this::followSetting);
      stage("change it", () -> changeSetting(1));
      stage("settle", () -> Thread.sleep(Duration.ofSeconds(30)));
      Cost idle = stage("idle", () -> Thread.sleep(Census.STREAM_IDLE));
      stage("survey", this::survey);
      stage("lose a tenth and the leader", this::crashAndRecover);
      Cost voting = stage("change the setting again", () -> changeSetting(2));
      assertTrue(voting.connections() < 2, "a write must need only the upstream: " + voting);
      stage("write and read", () -> cluster.onEach(Run::writeAndRead));
      return idle;
    }

    private Cost stage(String name, Simulated.Program stage) throws Exception {
      Census ofReplicas = new Census(replicas);
      Census ofOthers = new Census(others);
      stage.run();
      Cost cost = ofOthers.cost();
      report.add(name + ": a member " + cost + "; a replica " + ofReplicas.cost());
      return cost;
    }

    private void start(int members) throws Exception {
      cluster.start(REPLICAS, node -> node.expect(REPLICAS));
      replicas.addAll(cluster.nodes);
      cluster.start(members - REPLICAS, NodeBuilder::withoutReplica);
      others.addAll(cluster.nodes.subList(REPLICAS, members));
      cluster.awaitMembers();
      cluster.awaitCertificates();
      cluster.awaitOnEach("a member is not ready", node -> Health.ready(node).ok());
    }

    private void followSetting() throws Exception {
      cluster.onEach(
          node -> settings.put(node, node.configuration().setting("limit", Integer.class, 0)));
      cluster.awaitOnEach("a member does not know the setting", node -> settings.get(node).known());
    }

    private void changeSetting(int value) throws Exception {
      settings.get(cluster.nodes.getLast()).set(value);
      cluster.awaitOnEach("a member misses the change", node -> settings.get(node).get() == value);
      Thread.sleep(1_000); // Each member traces its vote a moment later.
    }

    private void survey() throws Exception {
      var view = others.getLast().cluster();
      assertEquals(cluster.nodes.size(), Dcore.await(view.overview()).members().size());
      MembersFeature members =
          MemberNode.of(others.getLast()).features().stream()
              .filter(MembersFeature.class::isInstance)
              .map(MembersFeature.class::cast)
              .findFirst()
              .orElseThrow();
      assertEquals(List.of(), Dcore.await(members.surveyor().reachability()).silent());
    }

    private void crashAndRecover() throws Exception {
      cluster.crash(cluster.leader());
      for (int i = 0; i < others.size(); i += 10) {
        cluster.crash(others.get(i));
      }
      cluster.awaitMembers();
      cluster.awaitServices();
    }

    private static void writeAndRead(Node node) throws Exception {
      node.keyValues().put(node.name(), "survived");
      assertEquals("survived", node.keyValues().get(node.name()).orElseThrow());
    }
  }
}
