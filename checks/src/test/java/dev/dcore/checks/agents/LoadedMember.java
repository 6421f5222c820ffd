package dev.dcore.checks.agents;

import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.node.Coordinators;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.sim.program.Simulated;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// A simulated member that runs on the jars of any tested release, and does its task when its turn
/// comes.
final class LoadedMember {
  static final String TOKEN_FILE = "/data/granted";

  private static final Path DATA = Path.of("/data");

  enum Task {
    CALLS,
    GOSSIP,
    GRANT_ROLE,
    GRANT_PREFIX
  }

  /// Issues a member's certificate. Runs on this build, because the classes are internal.
  static final class Certificate {
    public static void main(String[] arguments) throws IOException {
      String name = arguments[0];
      Peer peer = new Peer("dcore", name, Node.identity(DATA));
      Path own = DATA.resolve(Credentials.DIRECTORY);
      Credentials.issue(Path.of(Cluster.AUTHORITY), peer, List.of(name), own);
    }
  }

  private LoadedMember() {}

  public static void main(String[] arguments) throws Exception {
    String name = arguments[0];
    Task task = Task.valueOf(arguments[1]);
    Node node = builder(name, task).start();
    var _ = node.messages().on("echo", String.class, (text, _) -> text);
    List<?> turns = Simulated.shared("turns", List.class);
    while (!turns.contains(name)) {
      Thread.sleep(100);
    }
    Bursts bursts = new Bursts(name);
    switch (task) {
      case CALLS -> {
        bursts.ofMember(node);
        bursts.additions(node.crdts().set(name).expiringAfter(Duration.ofMinutes(1)));
        bursts.failingJobs(node);
      }
      case GOSSIP -> bursts.underGossip(node);
      case GRANT_ROLE -> grant("role", "operate");
      case GRANT_PREFIX -> {
        grant("write", "team/");
        owner().send("PUT", "/v1/quota", new byte[0], "prefix", "team/", "bytes", 1 << 24);
      }
    }
    turns.remove(name);
    Thread.sleep(Duration.ofDays(1));
  }

  private static NodeBuilder builder(String name, Task task) {
    NodeBuilder builder =
        Node.builder().name(name).bind(name + ":7000").dataDirectory(DATA).seeds("n1:7000");
    return switch (task) {
      case CALLS -> builder.insecure(true).admin().expect(3);
      case GOSSIP -> builder.insecure(true).coordinator(Coordinators.gossip()).sharedKeys(true);
      case GRANT_ROLE, GRANT_PREFIX -> builder.admin(name + ":8000").expect(3);
    };
  }

  private static void grant(String parameter, String right) throws IOException {
    String token = owner().post("/v1/access", "name", "team", parameter, right).exact("token");
    Files.writeString(Path.of(TOKEN_FILE), token);
  }

  private static AdminClient owner() throws IOException {
    return AdminClient.of(AgentFacts.read(DATA).orElseThrow(), DATA);
  }
}
