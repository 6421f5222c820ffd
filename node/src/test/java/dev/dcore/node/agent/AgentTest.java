package dev.dcore.node.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.kernel.testing.Ports;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.client.DcoreClient;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An agent that fails to start releases its resources, so the same process can start it again.
@Tag("real-time")
class AgentTest {
  @TempDir private Path directory;
  private final InetSocketAddress admin =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.free());

  @Test
  void afterANodeThatDidNotStart() throws Exception {
    Path file = Files.writeString(directory.resolve("file"), "");
    assertThrows(NodeFailed.class, () -> start(file));
    start(directory.resolve("n1")).close();
  }

  @Test
  void afterAnAgentFileThatCannotBeWritten() throws Exception {
    Path inTheWay = Files.createDirectory(directory.resolve(AgentFacts.FILE));
    assertThrows(NodeFailed.class, () -> start(directory));
    Files.delete(inTheWay);
    start(directory).close();
  }

  @Test
  void anEmbeddedNodeServesTheAdminApiUntilItStops() throws Exception {
    NodeBuilder builder =
        Node.builder()
            .name("n1")
            .dataDirectory(directory)
            .expect(1)
            .admin("127.0.0.1:" + admin.getPort());
    try (Node node = builder.start();
        DcoreClient client = DcoreClient.connect(directory)) {
      node.keyValues().put("a", "1");
      assertEquals(Optional.of("1"), client.keyValues().get("a"));
    }
    assertEquals(Optional.empty(), AgentFacts.read(directory));
    builder.start().halt();
    start(directory).close();
  }

  @Test
  void afterAnAdminAddressThatWouldExposeTheToken() throws Exception {
    NodeBuilder builder =
        Node.builder().name("n1").dataDirectory(directory).admin("0.0.0.0:" + admin.getPort());
    NodeFailed refused = assertThrows(NodeFailed.class, builder::start);
    assertTrue(refused.getMessage().contains("unencrypted"), refused.getMessage());
    start(directory).close();
  }

  /// Such a machine has no key-value store, so the agent must not query it for resources or
  /// services.
  @Test
  void aStateMachineWithoutANameGetsOnlyTheProgramsRequests() throws Exception {
    List<Integer> lengths = new CopyOnWriteArrayList<>();
    StateMachine echo =
        new StateMachine() {
          @Override
          public byte[] apply(byte[] command, StateWriter state) {
            lengths.add(command.length);
            return command;
          }

          @Override
          public byte[] query(byte[] query, StateHistory state) {
            lengths.add(query.length);
            return query;
          }

          @Override
          public String refusal(byte[] command, StateReader state) {
            return "";
          }
        };
    try (Agent agent =
        Agent.start(Node.builder().name("n1").stateMachine(echo), directory, admin)) {
      agent.node().group().orElseThrow().submit(new byte[1]).get();
    }

    assertEquals(List.of(1), lengths);
  }

  private Agent start(Path home) throws Exception {
    return Agent.start(Node.builder().name("n1"), home, admin);
  }
}
