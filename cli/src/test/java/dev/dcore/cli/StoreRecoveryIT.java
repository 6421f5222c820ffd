package dev.dcore.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// Tests a store replicated across three agents while data directories are lost and agents are
/// added and removed. The agents are real processes wherever the behaviour of `up` matters.
@Tag("real-time")
@Tag("soak")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StoreRecoveryIT {
  private static final List<String> NAMES = List.of("n1", "n2", "n3");

  @TempDir private static Path directory;
  private Dcore dcore;

  @BeforeAll
  void up() throws Exception {
    dcore = new Dcore(directory);
  }

  @AfterAll
  void down() throws Exception {
    dcore.run("down");
  }

  @Test
  @Order(1)
  void backupIsRestoredForAll() throws Exception {
    try (LocalAgents _ = LocalAgents.up(dcore, NAMES.size(), "raft")) {
      dcore.run("kv", "put", "greeting", "world").succeeded();
      dcore.run("backup", "b").succeeded();
      dcore.run("kv", "put", "greeting", "changed").succeeded();
      assertEquals(1, dcore.run("restore", "b").exitCode());
    }

    dcore.run("restore", "b").succeeded();
    try (LocalAgents _ = LocalAgents.start(dcore)) {
      assertEquals("world", dcore.run("kv", "get", "greeting").succeeded().out());
      dcore.run("kv", "put", "greeting", "changed again").succeeded();
    }
    Files.move(directory.resolve(".dcore/n3"), directory.resolve("lost"));
    dcore.run("restore", "b").succeeded();
    dcore.run("up", "--detach").succeeded();
    for (String name : NAMES) {
      assertEquals(
          "world",
          dcore
              .run("kv", "get", "greeting", "--agent", name, "--read", "follower")
              .succeeded()
              .out());
    }
    // The new n3 has a different id, and replaces the lost n3 as a voter.
    List<String> voters = dcore.client("n1").get("/v1/group").texts("voters");
    assertEquals(NAMES, voters.stream().sorted().toList());
  }

  @Test
  @Order(2)
  void agentWhoseDirectoryIsLostGetsItsDataAndItsVoteAgain() throws Exception {
    String name = dcore.leader().equals("n1") ? "n2" : "n1";
    String lost =
        Node.findIdentity(directory.resolve(".dcore").resolve(name)).orElseThrow().toString();
    Dcore.signal("KILL", dcore.pid(name));
    Files.move(directory.resolve(".dcore").resolve(name), directory.resolve("gone"));
    dcore.look(it -> it.out().contains("`dcore voters --remove " + name + " --add "), "voters");
    dcore.run("up", "--detach").succeeded();
    String voters = dcore.run("voters").succeeded().out();
    assertFalse(voters.contains(lost), voters);

    // A script that still moves the vote itself finds its work done.
    dcore.run("voters", "--remove", lost, "--add", name).succeeded();

    catchUp(name);
    Dcore.Ended read = dcore.run("kv", "get", "greeting", "--read", "local", "--agent", name);
    assertEquals("world", read.succeeded().out());
    assertEquals(
        NAMES, dcore.client(name).get("/v1/group").texts("voters").stream().sorted().toList());
  }

  @Test
  @Order(3)
  void agentsThatAreAddedVoteAndTheStoreSurvivesMore() throws Exception {
    awaitStatus("survives the loss of 1");
    dcore.run("up", "--nodes", "4", "--detach").succeeded();
    assertEquals(3, dcore.cluster().voters().size());
    Dcore.Ended up = dcore.run("up", "--nodes", "5", "--detach").succeeded();
    assertEquals(5, dcore.cluster().voters().size(), up.err());
    awaitStatus("5 agents vote, so the store survives the loss of 2");
  }

  @Test
  @Order(4)
  void agentsThatAreDroppedVoteNoMore() throws Exception {
    dcore.run("down").succeeded();
    dcore.run("up", "--nodes", "3", "--detach").succeeded();
    awaitStatus("3 agents vote, so the store survives the loss of 1");
  }

  @Test
  @Order(5)
  void theLastReplicaHasAllWhenAMajorityIsLostForGood() throws Exception {
    dcore.run("kv", "put", "greeting", "the last").succeeded();
    catchUp("n3"); // The other two are a majority without it.
    for (String name : List.of("n1", "n2")) {
      Dcore.signal("KILL", dcore.pid(name));
      Files.move(directory.resolve(".dcore").resolve(name), directory.resolve("dead-" + name));
    }
    Dcore.Ended running =
        dcore.run("backup", "running", "--read", "local", "--agent", "n3", "--json").succeeded();
    Dcore.Ended ordinary = dcore.run("backup", "ordinary");
    dcore.run("down").succeeded();
    Dcore.Ended stopped = dcore.run("backup", "stopped", ".dcore/n3").succeeded();

    assertTrue(running.out().contains("\"confirmed\":false"), running.out());
    assertTrue(ordinary.err().contains("--read local --agent n3"), ordinary.err());
    assertTrue(stopped.out().contains("writes that other replicas acknowledged"), stopped.out());
    dcore.run("restore", "running").succeeded();
    dcore.run("up", "--detach").succeeded();
    assertEquals("the last", dcore.run("kv", "get", "greeting").succeeded().out());
    dcore.run("kv", "put", "greeting", "after the backups").succeeded();
    dcore.run("down").succeeded();

    dcore.run("restore", "stopped").succeeded();
    try (LocalAgents _ = LocalAgents.start(dcore)) {
      assertEquals("the last", dcore.run("kv", "get", "greeting").succeeded().out());
    }
  }

  /// Uses a follower read to wait until this replica has every acknowledged write.
  private void catchUp(String name) throws Exception {
    dcore.client(name).get("/v1/kv", "key", "greeting", "read", "follower");
  }

  /// Polls, because `status` counts only voters that the leader heard from in the last few seconds.
  private void awaitStatus(String part) throws Exception {
    dcore.look(status -> status.out().contains(part), "status").succeeded();
  }
}
