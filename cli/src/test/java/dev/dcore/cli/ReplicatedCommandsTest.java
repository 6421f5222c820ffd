package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.node.Configuration;
import dev.dcore.node.Setting;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AdminServer;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.sim.program.InSimulator;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Tests commands on a store that is replicated across three agents.
@Tag("slow")
@ExtendWith(InSimulator.class)
class ReplicatedCommandsTest {
  private static final List<String> NAMES = List.of("n1", "n2", "n3");

  @TempDir private Path directory;
  @TempDir private Path elsewhere;
  private Dcore dcore;
  private LocalAgents agents;

  @BeforeEach
  void start() throws Exception {
    dcore = new Dcore(directory);
    agents = LocalAgents.up(dcore, 3, "raft");
    var _ = dcore.leader();
  }

  @AfterEach
  void stop() {
    agents.close();
  }

  @Test
  void aCommandAvoidsAnAgentThatIsLeaving() throws Exception {
    Dcore own = new Dcore(elsewhere);
    try (LocalAgents two = LocalAgents.up(own, 2, "raft")) {
      var _ = own.leader();
      two.beginToLeave("n1");

      own.run("kv", "put", "a", "1", "--agent", "n1").says(1, "n1 is leaving");
      own.run("kv", "put", "a", "2").succeeded();
    }
  }

  @Test
  void aTakeOverNamesTheVotersThatItWritesOff() throws Exception {
    agents.node("n2").close();
    agents.node("n3").close();

    String said = dcore.run("voters", "--take-over", "--agent", "n1").succeeded().err();
    assertTrue(said.matches("(?s).*wrote off (n2, n3|n3, n2): .*"), said);
  }

  @Test
  void anyAgentAnswersForAll() throws Exception {
    dcore.run("kv", "put", "greeting", "hello", "--agent", "n1").succeeded();
    for (String name : NAMES) {
      assertEquals("hello", dcore.run("kv", "get", "greeting", "--agent", name).succeeded().out());
      assertEquals(
          "hello",
          dcore
              .run("kv", "get", "greeting", "--agent", name, "--read", "follower")
              .succeeded()
              .out());
    }
    dcore.run("kv", "cas", "greeting", "hello", "world").succeeded();
    Dcore.Ended stale = dcore.run("kv", "cas", "greeting", "hello", "again");
    assertEquals(1, stale.exitCode());
    assertTrue(stale.err().contains("holds \"world\""), stale.err());
    assertEquals(1, dcore.run("kv", "cas", "--create", "greeting", "x").exitCode());
    dcore.look(status -> status.out().contains("leads in term"), "status").succeeded();
  }

  /// The key is first read with a TTL of one hour, and then rewritten with a TTL of one second.
  @Test
  void keyWithATimeToLiveIsThereAndThenExpires() throws Exception {
    AdminClient writer = dcore.client("n1");
    AdminClient reader = dcore.client("n2");
    byte[] value = "for a while".getBytes(StandardCharsets.UTF_8);
    writer.send("PUT", "/v1/kv", value, "key", "lease/a", "ttl", 3_600_000);
    assertTrue(isThere(reader));

    long began = System.nanoTime();
    writer.send("PUT", "/v1/kv", value, "key", "lease/a", "ttl", 1_000);

    Dcore.await("it expires", PATIENCE, () -> !isThere(reader));
    assertTrue(System.nanoTime() - began >= 1_000_000_000, "it expired early");
  }

  private static boolean isThere(AdminClient reader) throws IOException {
    try {
      assertEquals("for a while", reader.get("/v1/kv", "key", "lease/a").text("value"));
      return true;
    } catch (AdminClient.Refused e) {
      assertEquals(404, e.status(), e.getMessage());
      return false;
    }
  }

  @Test
  void keysAreDeletedWithTheirLease() throws Exception {
    String lease = dcore.run("lease", "grant", "--ttl", "10m").succeeded().out().strip();
    dcore.run("kv", "put", "--lease", lease, "member/a", "1").succeeded();
    dcore.run("kv", "put", "--lease", lease, "member/b", "2", "--agent", "n2").succeeded();
    assertTrue(
        dcore.run("lease", "keep-alive", lease).succeeded().out().contains("now expires in 10m"));
    assertTrue(dcore.run("lease", "list").succeeded().out().contains(lease + " "));

    String revoked = dcore.run("lease", "revoke", lease, "--agent", "n3").succeeded().out();

    assertEquals("revoked lease " + lease + " with 2 keys\n", revoked);
    assertEquals(1, dcore.run("kv", "get", "member/a").exitCode());
    Dcore.Ended late = dcore.run("kv", "put", "--lease", lease, "member/a", "1");
    assertEquals("dcore: there is no lease " + lease + "\n", late.err());
    assertEquals(1, dcore.run("lease", "keep-alive", lease).exitCode());
  }

  /// The program that uses the key validates the change, although the agents do not use that key.
  @Test
  void aChangeOfTheConfigurationIsRefusedByOneProgramForAll() throws Exception {
    Path file = directory.resolve("limit.txt");
    Files.writeString(file, "\uFEFF7\r\n");
    try (Configuration own =
        DcoreClient.connect(directory.resolve(".dcore")).configuration("mailer")) {
      Setting<Integer> limit =
          own.setting("a/limit %", Integer.class, 5, it -> it > 0 ? "" : "it must be positive");
      dcore
          .run("config", "set", "a/limit %", "--file", file.toString(), "--agent", "n2")
          .succeeded();
      Dcore.await("the change", PATIENCE, () -> limit.get() == 7);
      Dcore.Ended refused = dcore.run("config", "set", "a/limit %", "0", "--agent", "n3");
      assertEquals(1, refused.exitCode());
      assertEquals(
          "dcore: mailer refuses the change of \"a/limit %\": it must be positive\n",
          refused.err());
    }
    dcore.run("config", "set", "a/limit %", "0").succeeded();
    dcore.run("config", "rollback", "a/limit %").succeeded();
    assertEquals("\uFEFF7\r\n", dcore.run("config", "get", "a/limit %").succeeded().out());
    assertEquals(5, dcore.run("config", "history", "a/limit %").succeeded().out().lines().count());
  }

  @Test
  void votersOfAnotherClusterAreNotMixedWithThoseHere() throws Exception {
    Path here = directory.resolve("here");
    ClusterFile cluster = dcore.cluster();
    List<RecordedNode> nodes = new ArrayList<>();
    for (RecordedNode node : cluster.nodes()) {
      nodes.add(new RecordedNode(node.name(), node.address(), "127.0.0.1:1", node.process()));
    }
    cluster.with(nodes).withVoters(List.of()).write(here);
    String before = Files.readString(here.resolve(ClusterFile.NAME));

    for (String name : NAMES) {
      Dcore.await(
          name + " names a leader",
          PATIENCE,
          () -> elsewhere(here, name).succeeded().out().contains("leads"));
    }
    // Adding an existing voter is a no-op.
    String leader = dcore.leader();
    elsewhere(here, leader, "--add", leader).succeeded();
    elsewhere(here, other(leader), "--add", leader).succeeded();

    assertEquals(before, Files.readString(here.resolve(ClusterFile.NAME)));
  }

  /// Runs `voters` against an agent that is not recorded in the data directory.
  private Dcore.Ended elsewhere(Path dataDirectory, String name, String... more) throws Exception {
    Path home = directory.resolve(".dcore").resolve(name);
    List<String> arguments = new ArrayList<>(List.of("voters", "--data-dir"));
    arguments.add(dataDirectory.toString());
    arguments.addAll(List.of("--agent", dcore.client(name).address().toString()));
    arguments.addAll(List.of("--token-file", home.resolve(AdminServer.TOKEN_FILE).toString()));
    arguments.addAll(List.of(more));
    return dcore.run(arguments.toArray(String[]::new));
  }

  private static String other(String than) {
    return NAMES.stream().filter(name -> !name.equals(than)).findFirst().orElseThrow();
  }
}
