package dev.dcore.node.internal.store;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.http.HttpPort;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.ProtocolRange;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Group;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AdminServer;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.admin.Routes;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class GroupRoutesTest {
  private static Member named(int number) {
    return new Member(
        new NodeId(0, number),
        "b",
        new Address("10.0.0.2", 7_000),
        MemberState.ALIVE,
        Phase.UP,
        1,
        Metadata.of(Map.of()),
        ProtocolRange.OURS,
        -1);
  }

  @Test
  void aVoteDoesNotGoToALostMachineThatStillHasTheName() throws Exception {
    Member lost = named(1);
    Member replacement = named(2);
    List<Member> both = List.of(lost, replacement);

    assertEquals(
        409,
        assertThrows(RequestRefused.class, () -> GroupRoutes.uniqueMember("b", both, "a"))
            .status());
    assertEquals(
        replacement.id(), GroupRoutes.uniqueMember(replacement.id().toString(), both, "a"));
    assertEquals(replacement.id(), GroupRoutes.uniqueMember("b", List.of(replacement), "a"));
  }

  @Test
  void theStatusSaysWhetherAFullDiskHasStoppedTheReplica() throws Exception {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (LocalCluster cluster = LocalCluster.start(1);
        HttpPort port = AdminServer.listen(any)) {
      Node node = cluster.awaitHealthy().node(1);
      AgentFacts facts = AgentFacts.ofThisProcess(node, port.address());
      try (Routes routes = AdminServer.routes(node, "secret", facts, List.of())) {
        port.serve(routes, null);
        AdminClient admin =
            new AdminClient(node.name(), Address.parse(facts.admin()), "secret").within(PATIENCE);
        assertFalse(admin.get("/v1/group").flag("diskFull"));

        cluster.begin("disk " + node.name() + " --full");
        // The log accepts writes until its preallocated segments are used up.
        Group group = node.group().orElseThrow();
        byte[] value = new byte[256 << 10];
        for (int puts = 0; group.status().join().stopped().isEmpty(); puts++) {
          assertTrue(puts < 100, "the replica outlasts its segments");
          var _ =
              node.keyValues().bytes().put(new byte[] {'k'}, value).handle((_, _) -> true).join();
        }

        assertTrue(admin.get("/v1/group").flag("diskFull"));
      }
    }
  }
}
