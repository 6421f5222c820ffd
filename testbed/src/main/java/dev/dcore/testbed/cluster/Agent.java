package dev.dcore.testbed.cluster;

import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AdminServer;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.store.GroupApi;
import dev.dcore.node.internal.store.GroupApi.GroupStatus;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Describes an agent process that `./dcore agent` starts with the default settings. Its addresses
/// stay the same across restarts.
///
/// @param root the root directory of a checkout of this project, which must have been built
/// @param place the network that the agent runs in: the host's own, or a network namespace
/// @param home the agent's data directory
/// @param address the address at which other members reach the agent
/// @param admin the address of the agent's admin API
public record Agent(Path root, Place place, String name, Path home, String address, String admin) {
  /// The startup timeout. It is long, because dozens of JVMs may start at once on a few cores.
  public static final Duration START_MAX = Duration.ofSeconds(90);

  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(1);
  private static final String CLUSTER = "dcore";
  private static final String LOOPBACK = "127.0.0.1";

  /// Returns the agents numbered `from` to `to`, inclusive. Agent 1 is named `n1`, and so on. All
  /// use the same host, and each has its own subdirectory of `directory`.
  public static List<Agent> at(
      Path root, Path directory, Place place, String host, int from, int to) throws TestbedFailed {
    List<Agent> agents = new ArrayList<>();
    for (int number = from; number <= to; number++) {
      int member = RealCluster.MEMBER_PORT + number;
      int admin = RealCluster.ADMIN_PORT + number;
      if (place instanceof ThisHost) {
        List<Integer> free = ThisHost.freePorts(2);
        member = free.getFirst();
        admin = free.getLast();
      }
      String name = "n" + number;
      agents.add(
          new Agent(
              root,
              place,
              name,
              directory.resolve(name),
              host + ":" + member,
              LOOPBACK + ":" + admin));
    }
    return agents;
  }

  /// Returns the id that names this agent as a voter of the replicated store. The agent need not
  /// have been started.
  public String voter() throws TestbedFailed {
    try {
      return Node.identity(home).toString();
    } catch (IOException e) {
      throw new TestbedFailed(home + " cannot be written: " + e.getMessage(), e);
    }
  }

  /// Issues a certificate to the agent, as `./dcore up` does. [#command] starts an agent without
  /// one with `--insecure`.
  ///
  /// @param authority the directory of the certificate authority, which is created on first use
  public void certify(Path authority) throws TestbedFailed {
    Path credentialsDirectory = home.resolve(Credentials.DIRECTORY);
    try {
      if (!Authority.isIn(authority)) {
        Credentials.makeAuthority(authority, CLUSTER);
      }
      if (!Credentials.areIn(credentialsDirectory)) {
        Credentials.issue(
            authority,
            new Peer(CLUSTER, name, Node.identity(home)),
            List.of(),
            credentialsDirectory);
      }
    } catch (IOException e) {
      throw new TestbedFailed(name + " cannot be issued a certificate: " + e.getMessage(), e);
    }
  }

  /// Returns the command that starts the agent.
  ///
  /// @param join the addresses of its seeds
  /// @param voters the voters of the replicated store, or empty to run without one
  public List<String> command(List<String> join, List<String> voters) {
    List<String> command = new ArrayList<>(place.prefix());
    command.addAll(List.of(root.resolve("dcore").toString(), "agent", "--name", name));
    command.addAll(List.of("--bind", address, "--admin", admin));
    command.addAll(List.of("--data-dir", home.toString(), "--quiet"));
    if (!address.startsWith("127.") || !Credentials.areIn(home.resolve(Credentials.DIRECTORY))) {
      command.add("--insecure");
    }
    if (!voters.isEmpty()) {
      command.addAll(List.of("--voters", String.join(",", voters)));
    }
    join.forEach(each -> command.addAll(List.of("--join", each)));
    return command;
  }

  /// Whether the agent with this process id has started listening.
  public boolean listens(long pid) {
    try {
      return AgentFacts.read(home).filter(facts -> facts.pid() == pid).isPresent();
    } catch (IOException _) {
      return false;
    }
  }

  /// A call to the agent's admin API.
  @FunctionalInterface
  public interface Question<T> {
    T ask(AdminClient agent) throws IOException;
  }

  /// Calls the admin API from inside the agent's network.
  public <T> T ask(Question<T> question) throws TestbedFailed {
    return place.inside(
        () -> {
          String token = AdminClient.token(home.resolve(AdminServer.TOKEN_FILE));
          AdminClient client = new AdminClient(name, Address.parse(admin), token).recordedIn(home);
          return question.ask(client.within(RESPONSE_TIMEOUT));
        });
  }

  /// Returns the status of the agent's replica of the store.
  public GroupStatus group() throws TestbedFailed {
    return ask(agent -> Caller.of(agent).call(GroupApi.STATUS));
  }
}
