package dev.dcore.checks.dashboard;

import dev.dcore.cli.Dcore;
import dev.dcore.kernel.testing.Patience;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.agent.Agent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Agents in this JVM for the dashboard to show. `n1` to `n3` vote.
final class ShownCluster implements AutoCloseable {
  static final String MARKUP = "<img src=x onerror=failures.push(1)> \u202eabc";

  /// Long enough that the browser's load causes no election.
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

  private final Path directory;
  private final String[] voters = new String[3];
  private final SortedMap<String, Agent> agents = new TreeMap<>();

  ShownCluster(Path directory, int size) throws Exception {
    this.directory = directory;
    new Dcore(directory).runHere("certs", "init", directory.resolve("ca").toString()).succeeded();
    for (int i = 0; i < voters.length; i++) {
      voters[i] = Node.identity(directory.resolve("n" + (i + 1))).toString();
    }
    for (int i = 1; i <= size; i++) {
      start("n" + i);
    }
    node("n1").keyValues().put("started", "yes");
    for (Agent agent : agents.values()) {
      agent.node().awaitUp(Patience.PATIENCE);
    }
  }

  /// Starts an agent, or starts it again.
  void start(String name) throws Exception {
    String[] seeds =
        agents.isEmpty() ? new String[0] : new String[] {agents.get("n1").facts().address()};
    agents.put(
        name,
        Agent.start(
            Node.builder()
                .name(name)
                .voters(voters)
                .authorityDirectory(directory.resolve("ca"))
                .electionTimeout(ELECTION_TIMEOUT)
                .chaos(true)
                .tags(Map.of("zone", "zone-" + name, "note", MARKUP))
                .seeds(seeds),
            directory.resolve(name),
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
  }

  Node node(String name) {
    return agents.get(name).node();
  }

  void stop(String name) {
    agents.get(name).close();
  }

  void kill(String name) {
    node(name).halt();
    stop(name);
  }

  Path home(String name) {
    return directory.resolve(name);
  }

  AdminClient client(String name) throws Exception {
    return AdminClient.of(agents.get(name).facts(), home(name)).within(Patience.PATIENCE);
  }

  /// The address of an agent's page, with that agent's own token.
  String page(String name) throws Exception {
    return page(name, client(name).token());
  }

  String page(String name, String token) throws Exception {
    return "http://" + client(name).address() + "/dashboard#token=" + token;
  }

  @Override
  public void close() {
    agents.keySet().forEach(this::kill);
  }
}
