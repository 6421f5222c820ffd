package dev.dcore.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.kernel.transport.Address;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgentPortsTest {
  @Test
  void anEditedAddressIsLeftToTheAgent() {
    RecordedNode edited = new RecordedNode("n1", "127.0.0.1:7000", "8080", null);

    assertEquals(Set.of(7000), AgentPorts.of(List.of(edited)));
  }

  @Test
  void aNewAgentYieldsThePortThatWasNamedForDnsOrEtcd(@TempDir Path data) throws Exception {
    ClusterPlan plan =
        ClusterPlan.make(
            data, new ClusterPlan.Request(1, null, "gossip", null, true, List.of(), List.of()));
    ClusterFile cluster = plan.cluster();
    int admin = Address.parse(plan.added().getFirst().admin()).port();

    assertEquals(List.of(), AgentPorts.withPortConflicts(cluster, plan.added(), data));
    assertEquals(List.of(), AgentPorts.withPortConflicts(cluster.withDns(admin), List.of(), data));
    for (ClusterFile clashing : List.of(cluster.withDns(admin), cluster.withEtcd(admin, true))) {
      assertEquals(List.of("n1"), AgentPorts.withPortConflicts(clashing, plan.added(), data));
      ClusterFile moved = AgentPorts.replace(clashing, List.of("n1"));
      assertEquals(List.of(), AgentPorts.withPortConflicts(moved, plan.added(), data));
    }
  }
}
