package dev.dcore.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.cluster.ClusterPlan;
import dev.dcore.node.Node;
import dev.dcore.node.internal.base.process.Processes;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that agent startup failures involving several processes produce a one-sentence error and
/// the right exit code.
@Tag("real-time")
@Tag("soak")
class AgentErrorsIT {

  @TempDir private Path directory;

  @AfterEach
  void down() throws Exception {
    new Dcore(directory).run("down");
  }

  @Test
  void aSecondAgentOnTheSameDirectory() throws Exception {
    Dcore dcore = new Dcore(directory);
    String home = directory.resolve("n1").toString();
    Dcore.Running first = dcore.start("agent", "--name", "n1", "--data-dir", home, "--quiet");
    try {
      first.awaitOutput("listens");
      dcore.run("agent", "--name", "n1", "--data-dir", home, "--quiet").is(1, home);
    } finally {
      first.process().destroy();
    }
    assertEquals(0, first.await().exitCode());
    String log = Files.readString(Path.of(home, "agent.log"));
    assertTrue(log.contains("booted") && log.contains("phase=down"), log);
  }

  @Test
  void anAgentWhoseNameIsTakenSaysThatItIsNotInTheCluster() throws Exception {
    try (Node first = Node.builder().name("n1").dataDirectory(directory.resolve("first")).start()) {
      String seed = first.address().toString();
      Dcore.Running second =
          new Dcore(directory)
              .start("agent", "--name", "n1", "--data-dir", "second", "--join", seed);
      try {
        // Until a slow seed responds, the agent reports the missing response as the reason.
        Pattern why =
            Pattern.compile(
                "n1 has not joined the cluster.*another live member, at " + Pattern.quote(seed));
        second.awaitOutput(why);
      } finally {
        second.process().destroy();
      }
      assertEquals(0, second.await().exitCode());
    }
  }

  @Test
  void upSaysWhyAnAgentDidNotStartAndLeavesTheOthers() throws Exception {
    Dcore dcore = new Dcore(directory);
    int dns = Dns.freePorts(2);
    ClusterPlan.make(
            directory, new ClusterPlan.Request(2, null, "gossip", null, true, List.of(), List.of()))
        .cluster()
        .withDns(dns)
        .write(directory.resolve(".dcore"));
    RecordedNode second = dcore.cluster().nodes().getLast();
    int port = Integer.parseInt(second.address().substring(second.address().indexOf(':') + 1));

    try (DatagramSocket _ = new DatagramSocket(dns + 1, loopback())) {
      dcore.run("up", "--detach").says(1, "choose another with --dns");
    }
    try (ServerSocket _ = new ServerSocket(port, 1, loopback())) {
      Dcore.Ended failed = dcore.run("up", "--detach");

      assertEquals(1, failed.exitCode(), failed::err);
      assertTrue(failed.err().contains("n2 did not start: its port " + port), failed::err);
      assertTrue(failed.err().contains("dcore down"), failed::err);
    }
    assertEquals(
        List.of("n1"),
        dcore.cluster().nodes().stream()
            .filter(node -> node.running(directory.resolve(".dcore")).isPresent())
            .map(RecordedNode::name)
            .toList());
    assertEquals(0, dcore.run("up", "--detach").exitCode());
    assertEquals(0, dcore.run("down").exitCode());
  }

  @Test
  void ctrlCInUpStopsAllAgents() throws Exception {
    Dcore dcore = new Dcore(directory);
    Dcore.Running up = dcore.start("up", "--nodes", "2");
    // `up` prints the view of the first agent to respond. Only its first line lists all members.
    Pattern view = Pattern.compile("n[12] sees n1 (alive|suspect).*, n2");
    up.awaitOutput(view);
    long pid = dcore.pid("n2");

    Dcore.signal("INT", up.process().pid());

    Dcore.Ended ended = up.await();
    assertEquals(0, ended.exitCode(), ended::err);
    assertTrue(ended.err().contains("stopped n1, n2"), ended::err);
    assertTrue(ProcessHandle.of(pid).isEmpty() || Processes.isZombie(pid));
  }

  private static InetAddress loopback() {
    return InetAddress.ofLiteral("127.0.0.1");
  }
}
