package dev.dcore.node;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.kernel.catalogue.Instance;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.client.DcoreClient;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Runs the [DcoreContract] against members and against clients of one cluster of three agents.
@Tag("real-time")
class DcoreTest {
  private static final List<Agent> AGENTS = new ArrayList<>();
  private static final List<DcoreClient> CLIENTS = new ArrayList<>();

  @TempDir private static Path directory;

  @BeforeAll
  static void start() throws Exception {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    for (String name : List.of("n1", "n2", "n3")) {
      AGENTS.add(Agent.start(builder(name), directory.resolve(name), any));
      CLIENTS.add(DcoreClient.connect(directory.resolve(name)));
    }
    for (Agent agent : AGENTS) {
      DcoreContract.answerAt(awaitStore(agent.node()));
    }
  }

  private static NodeBuilder builder(String name) {
    return Node.builder()
        .name(name)
        .bind("127.0.0.1:0")
        .seeds(AGENTS.stream().map(each -> each.node().address().toString()).toArray(String[]::new))
        .expect(3)
        .stateMachine("words", new NamedMachineTest.Asked());
  }

  private static Node guest(UnaryOperator<NodeBuilder> kind) throws Exception {
    Path home = Files.createTempDirectory(directory, "guest");
    String name = String.valueOf(home.getFileName());
    return awaitStore(kind.apply(builder(name)).dataDirectory(home).start());
  }

  private static Node awaitStore(Node node) throws Exception {
    node.awaitUp(PATIENCE);
    var _ =
        Awaited.value(
            () -> node.keyValues().bytes().get(new byte[1]).handle((_, why) -> why == null).get(),
            answers -> answers);
    return node;
  }

  @AfterAll
  static void stop() {
    CLIENTS.forEach(DcoreClient::close);
    AGENTS.stream()
        .map(agent -> CompletableFuture.runAsync(agent::close, Thread::startVirtualThread))
        .toList()
        .forEach(CompletableFuture::join);
  }

  @Nested
  class AsMember extends DcoreContract {
    @Override
    Dcore at(int agent) {
      return AGENTS.get(agent - 1).node();
    }

    @Override
    Dcore another() throws Exception {
      return guest(builder -> builder);
    }

    @Override
    Node member() {
      return AGENTS.getFirst().node();
    }
  }

  @Nested
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  class AsMemberWithoutReplica extends DcoreContract {
    private final List<Node> members = new ArrayList<>();

    @BeforeAll
    void join() throws Exception {
      for (int i = 0; i < 3; i++) {
        members.add(another());
      }
    }

    @AfterAll
    void leave() {
      members.forEach(Node::close);
    }

    @Override
    Dcore at(int agent) {
      return members.get(agent - 1);
    }

    @Override
    Node another() throws Exception {
      return guest(NodeBuilder::withoutReplica);
    }

    @Override
    Node member() {
      return AGENTS.getFirst().node();
    }
  }

  @Nested
  class AsClient extends DcoreContract {
    @Test
    void aRegistrationIsCheckedByItsClientAndEndsWithIt() throws Exception {
      Catalogue seen = member().services();
      AtomicBoolean ready = new AtomicBoolean();
      try (Dcore client = another()) {
        assertFalse(client.services().register("brief", 8080, ready::get).healthy());
        ready.set(true);
        Instance again = client.services().register("brief", 8080, ready::get);
        assertEquals(client.name(), again.registration().agent());
        assertEquals(1, Awaited.value(() -> seen.healthy("brief"), all -> !all.isEmpty()).size());
      }
      assertEquals(List.of(), Awaited.value(() -> seen.instances("brief"), List::isEmpty));
    }

    @Test
    void aViewHasItsOwnNameAndEndsWithItsClient() throws Exception {
      DcoreClient view;
      try (DcoreClient client = DcoreClient.connect(directory)) {
        view = client.withName("billing").within(PATIENCE);
        Grant _ = view.locks().election("views").lead(PATIENCE);
        assertEquals("billing", at(1).locks().election("views").leader().orElseThrow().name());
      }
      assertEquals(List.of(), at(1).locks().election("views").lock().contenders());
      assertThrows(IllegalStateException.class, view::members);
      assertThrows(IllegalStateException.class, () -> view.subscribe("t", String.class, _ -> {}));
    }

    @Override
    Dcore at(int agent) {
      return CLIENTS.get(agent - 1);
    }

    @Override
    Dcore another() throws Exception {
      return DcoreClient.connect(directory);
    }

    @Override
    Node member() {
      return AGENTS.getFirst().node();
    }
  }
}
