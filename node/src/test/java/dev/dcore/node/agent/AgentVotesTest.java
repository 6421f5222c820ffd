package dev.dcore.node.agent;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that the cluster can tell an agent from an embedded member.
@Tag("real-time")
class AgentVotesTest {
  @TempDir private Path directory;

  @Test
  void anAgentThatStopsBeforeAnEmbeddedMemberKeepsTheStore() throws Exception {
    try (Agent agent = agent();
        Node web = member("web").seeds(agent.node().address().toString()).start()) {
      web.awaitUp(PATIENCE).keyValues().put("k", "v");
      agent.node().close();
    }

    try (Agent agent = agent()) {
      assertEquals(Optional.of("v"), agent.node().keyValues().get("k"));
    }
  }

  private Agent agent() throws Exception {
    InetSocketAddress admin = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    Agent agent = Agent.start(member("a"), directory.resolve("a"), admin);
    agent.node().keyValues().put("started", "yes");
    return agent;
  }

  private NodeBuilder member(String name) {
    return Node.builder().name(name).dataDirectory(directory.resolve(name)).expect(1);
  }
}
