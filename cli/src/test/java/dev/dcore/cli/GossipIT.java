package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.dcore.node.internal.members.MembersApi.MemberInfo;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests real agents started by `up --coordinator gossip`. `GossipTest` covers the same behaviour
/// in the simulator in every `check`.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
class GossipIT {
  private static final List<String> NAMES = List.of("n1", "n2", "n3");

  @TempDir private static Path directory;
  private static Dcore dcore;

  @BeforeAll
  static void up() throws Exception {
    dcore = new Dcore(directory);
    run("up --coordinator gossip --detach --dns " + Dns.freePorts(NAMES.size()));
  }

  @AfterAll
  static void down() throws Exception {
    var _ = dcore.run("down");
  }

  @Test
  void bothSidesOfAPartitionWorkAndAgreeAfterwards() throws Exception {
    run("service register web --port 8080 --agent n1");
    run("kv put doomed 1 --agent n1");
    awaitServers("n3", "web", 1);
    await("kv get doomed --agent n3", "1");

    run("chaos partition n3 --for 1h");
    Dcore.await(
        "n3 is alone",
        PATIENCE,
        () -> dcore.members("n3").stream().filter(MemberInfo::alive).count() == 1);
    var _ = dcore.look(it -> it.out().contains("n3 appears to be cut off"), "status");
    var _ = dcore.look(it -> it.out().contains("appears to be cut off"), "doctor");
    for (String side : List.of("n1", "n3")) {
      run("service register db --port 900" + side.charAt(1) + " --agent " + side);
      run("kv put from/" + side + " 1 --agent " + side);
      run("kv put colour of-" + side + " --agent " + side);
      run("config set mode of-" + side + " --agent " + side);
      awaitServers(side, "db", 1);
    }
    run("kv delete doomed --agent n3");
    awaitServers("n3", "web", 1);
    await("kv get colour --agent n2", "of-n1");
    assertEquals(1, dcore.run("kv", "get", "from/n3", "--agent", "n1").exitCode());

    run("chaos heal");
    for (String agent : NAMES) {
      awaitServers(agent, "db", 2);
      await("kv get colour --agent " + agent, "of-n3");
      await("config get mode --agent " + agent, "of-n3");
      await("kv get from/n1 --agent " + agent, "1");
      await("kv get from/n3 --agent " + agent, "1");
      var _ = dcore.look(it -> it.exitCode() == 1, "kv", "get", "doomed", "--agent", agent);
    }
  }

  @Test
  void whatNeedsConsensusIsRefused() throws Exception {
    dcore.run("kv", "cas", "a", "1", "2").is(1, "need consensus");
    dcore.runHere("lock", "l", "--", "true").is(1, "which has no locks");
    dcore.run("resource", "list").is(1, "use the coordinator raft");
    dcore.run("queue", "put", "q", "job", "--agent", "n1").is(1, "need consensus");
  }

  @Test
  void rightsByNameHold() throws Exception {
    run("kv put other/secret 1 --agent n1");
    String token = run("access grant team --write team/ --write values:");
    Path file = Files.writeString(directory.resolve("team.token"), token);
    String as = " --agent n1 --token-file " + file;
    var _ = dcore.look(it -> it.exitCode() == 0, ("kv put team/a 1" + as).split(" "));
    run("config set team/a 1" + as);
    run("service register team --port 1" + as);
    assertFalse(run("kv list" + as).contains("other/"));
    assertFalse(run("crdt list" + as).contains("dcore/keys"));
    for (String refused :
        List.of("kv get other/secret", "config set other 1", "service register other --port 1")) {
      dcore.run((refused + as).split(" ")).is(1, "team");
    }
    dcore.run(("crdt get dcore/keys --type map" + as).split(" ")).is(2, "choose another name");
  }

  private static String run(String command) throws Exception {
    return dcore.run(command.split(" ")).succeeded().out();
  }

  private static void await(String command, String output) throws Exception {
    var _ = dcore.look(it -> it.out().strip().equals(output), command.split(" "));
  }

  private static void awaitServers(String agent, String service, int count) throws Exception {
    int port = dcore.cluster().dnsPort(agent);
    Dcore.await(
        agent + " answers for " + service,
        PATIENCE,
        () -> Dns.servers(service + ".service.dcore", port) == count);
  }
}
