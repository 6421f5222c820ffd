package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.cluster.FreePorts;
import dev.dcore.io.http.Answer;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.admin.AdminServer;
import dev.dcore.node.admin.Routes;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.internal.base.metrics.Health;
import dev.dcore.node.internal.store.StoreApi;
import dev.dcore.sim.program.InSimulator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Tests commands that are given only agent addresses and a token. Agents `a` and `b` share a
/// store, but `a` fails every put, get, backup and event stream, and lacks a route that 0.4 added.
/// Agent `c` has a standalone store.
@Tag("slow")
@ExtendWith(InSimulator.class)
final class SeveralAgentsTest {
  private final List<Agent> agents = new ArrayList<>();

  @TempDir private Path directory;
  private String a;
  private String b;
  private String c;
  private String gone;

  @BeforeEach
  void start() throws Exception {
    Files.writeString(directory.resolve("token"), "shared\n");
    a = start("a", Node.builder().expect(1), SeveralAgentsTest::breakRoutes);
    Dcore.await("a is ready", PATIENCE, () -> Health.ready(node(0)).ok());
    b = start("b", Node.builder().expect(1).seeds(node(0).address().toString()));
    c = start("c", Node.builder());
    gone = "127.0.0.1:" + FreePorts.find(1, Set.of()).getFirst();
    Dcore.await("b is ready", PATIENCE, () -> Health.ready(node(1)).ok());
  }

  private String start(String name, NodeBuilder builder, Routes.Subject... routes)
      throws Exception {
    Path home = Files.createDirectory(directory.resolve(name));
    Files.copy(directory.resolve("token"), home.resolve(AdminServer.TOKEN_FILE));
    agents.add(
        Agent.start(builder.name(name), home, NodeBuilder.listenAddress("127.0.0.1:0"), routes));
    return agents.getLast().facts().admin();
  }

  private static void breakRoutes(Node node, Routes routes) {
    routes.get(
        "/v1/doctor",
        List.of(),
        _ -> {
          throw new RequestRefused(404, "there is no /v1/doctor in this version of the API");
        });
    routes.get(
        "/v1/events",
        List.of(),
        _ -> {
          throw new RequestRefused(503, "there is no memory for another watch");
        });
    routes.get(
        StoreApi.BACKUP.path(),
        StoreApi.BACKUP.parameters(),
        _ -> Answer.of(200, "application/octet-stream", new byte[1 << 20]));
    routes.put(
        "/v1/kv",
        List.of("key"),
        100,
        (request, _) -> {
          if (request.text("key").equals("refused")) {
            throw new RequestRefused(503, "it is overloaded");
          }
          throw new IOException("the connection breaks");
        });
    routes.get(
        "/v1/kv",
        List.of("key", "read"),
        _ -> {
          throw new IOException("the connection breaks");
        });
  }

  @AfterEach
  void stop() {
    agents.forEach(agent -> agent.node().halt());
    agents.forEach(Agent::close);
  }

  @Test
  void aCommandSkipsAnAgentThatIsGone() throws Exception {
    String typed = "HTTP://" + gone + "/ , http://" + b + "/,\r\n";

    assertTrue(at(typed, "members").succeeded().out().contains(node(0).address().toString()));
  }

  @Test
  void aCommandForAllAgentsCoversThoseThatAnswer() throws Exception {
    String all = gone + "," + a + "," + b;

    String status = at(all, "status").succeeded().out();
    assertTrue(status.contains("a leads"), status);
    String metrics = at(all, "metrics", "ready").succeeded().out();
    assertTrue(metrics.contains(a) && metrics.contains(b), metrics);
    at(all, "logs").says(0, gone);
  }

  @Test
  void whenNoneAnswersEachIsNamed() throws Exception {
    Dcore.Ended ended = at(gone + ",http://" + gone, "members");

    ended.is(1, "the agent " + gone + " does not answer");
    ended.is(1, "the agent http://" + gone + " does not answer");
  }

  @Test
  void aRefusedWriteAndALostReadGoToTheNextAgent() throws Exception {
    at(a + "," + b, "kv", "put", "refused", "once").succeeded();

    assertEquals("once", at(a + "," + b, "kv", "get", "refused").succeeded().out());
  }

  @Test
  void aBackupThatArrivesDamagedIsTakenFromTheNextAgent() throws Exception {
    at(a, "backup", "damaged.dcb").is(1, "the agent " + a + " failed");
    at(a + "," + b, "backup", "whole.dcb").succeeded();

    new Dcore(directory).run("backup", "--verify", "whole.dcb").succeeded();
  }

  @Test
  void aWriteWithAnUnknownOutcomeIsNotRepeated() throws Exception {
    at(a + "," + b, "kv", "put", "lost", "once").is(1, "it is not known whether it was done");

    assertEquals(Optional.empty(), node(1).keyValues().get("lost"));
  }

  @Test
  void monitorEndsOnTimeWhenEveryStreamIsRefused() throws Exception {
    at(gone + "," + a, "monitor", "--for", "300ms").says(1, "there is no memory");
  }

  @Test
  void agentsWithTheirOwnStoresDoNotReplaceEachOther() throws Exception {
    at(gone + "," + c, "kv", "put", "k", "v").is(2, "has a standalone store");
  }

  @Test
  void aCommandForOneAgentNeverFailsOver() throws Exception {
    for (String command :
        List.of(
            "leave",
            "drain",
            "tags",
            "compact",
            "dead-letters delete 1",
            "service register web --port 80")) {
      at(gone + "," + c, command.split(" ", -1)).is(2, "this command acts on one agent");
    }
  }

  @Test
  void aNameIsLookedForAtTheListedAddresses() throws Exception {
    try {
      assertEquals("c is draining\n", at(b + "," + c, "drain", "c").succeeded().out());
      at(b + "," + c, "drain", "a").is(2, "no agent named a answers at " + b);
      assertEquals(Phase.UP, node(1).phase());
    } finally {
      node(2).drain(false).join();
    }
  }

  @Test
  void theDirectoryOfOneAgentSaysThatItKnowsNoOther() throws Exception {
    Dcore dcore = new Dcore(directory);

    dcore.run("drain", "b", "--data-dir=a").is(2, "knows only the agent a");
    dcore.run("leave", "--agent=b", "--data-dir=a").is(2, "knows only the agent a");
    dcore.run("down", "--data-dir=a").is(1, "belongs to one running agent");
  }

  @Test
  void doctorLetsARemoteAgentCheckItsOwnDirectory() throws Exception {
    String said = at(b, "doctor").out();

    assertTrue(said.contains("on b: no file in " + directory.resolve("b")), said);
    assertTrue(said.contains("b is up and sees"), said);
    assertTrue(said.contains("not checked: a;"), said);
  }

  @Test
  void doctorSaysWhatItCouldNotCheck() throws Exception {
    Dcore.Ended ended = at(a + "," + gone, "doctor");

    assertEquals(1, ended.exitCode());
    assertTrue(ended.out().contains("of a were not checked ("), ended::out);
    assertTrue(ended.out().contains("a is up and sees"), ended::out);
    assertTrue(ended.out().contains("the agent " + gone + " does not answer"), ended::out);
  }

  private Node node(int index) {
    return agents.get(index).node();
  }

  private Dcore.Ended at(String agents, String... command) throws Exception {
    Stream<String> options = Stream.of("--agent", agents, "--token-file", "token");
    return new Dcore(directory)
        .run(Stream.concat(Stream.of(command), options).toArray(String[]::new));
  }
}
