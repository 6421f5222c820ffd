package dev.dcore.checks.cluster;

import dev.dcore.node.internal.store.GroupApi.GroupStatus;
import dev.dcore.testbed.cluster.Agent;
import dev.dcore.testbed.cluster.Namespace;
import dev.dcore.testbed.cluster.Place;
import dev.dcore.testbed.cluster.RealCluster;
import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Real agents, started from the shipped build, that host one replicated store. In a namespace,
/// each has its own IP address, so that they can be partitioned. Not thread-safe.
public final class StoreAgents implements AutoCloseable {
  private final Place place;
  private final Map<String, Agent> agents = new LinkedHashMap<>();
  private final List<String> voters = new ArrayList<>();
  private final Map<String, List<String>> options = new LinkedHashMap<>();
  private final Map<String, Child> running = new LinkedHashMap<>();

  /// @param root the root of the built project
  /// @param directory the directory for the agents' data and output
  public StoreAgents(Path root, Path directory, Place place, int count) throws TestbedFailed {
    this.place = place;
    for (int number = 1; number <= count; number++) {
      String host = place instanceof ThisHost ? "127.0.0.1" : "127.0.1." + number;
      Agent agent = Agent.at(root, directory, place, host, number, number).getFirst();
      agents.put(agent.name(), agent);
      voters.add(agent.voter());
    }
  }

  public List<String> names() {
    return List.copyOf(agents.keySet());
  }

  List<String> addresses() {
    return agents.values().stream().map(Agent::address).toList();
  }

  /// The voters' IDs.
  List<String> voters() {
    return voters;
  }

  /// Sets the additional options with which this agent starts.
  public void options(String name, List<String> additional) {
    options.put(name, additional);
  }

  /// Starts the named agents without waiting for them.
  public void start(List<String> names) throws TestbedFailed {
    for (String name : names) {
      Agent agent = agents.get(name);
      List<String> others = RealCluster.without(addresses(), List.of(agent.address()));
      Path said = agent.home().resolve("agent.out");
      List<String> command = new ArrayList<>(agent.command(others, voters));
      command.addAll(options.getOrDefault(name, List.of()));
      running.put(name, Child.start(name, command, said));
    }
  }

  /// Sends SIGKILL to the named agents at once, and waits until they have exited.
  public void kill(List<String> names) {
    names.stream().map(running::remove).toList().parallelStream().forEach(Child::close);
  }

  /// @param signal `STOP` or `CONT`
  public void signal(List<String> names, String signal) throws TestbedFailed {
    for (String name : names) {
      running.get(name).signal(signal);
    }
  }

  /// Drops packets from the named agents to the others.
  ///
  /// @param back whether to drop packets in the opposite direction too
  void cut(List<String> names, boolean back) throws TestbedFailed {
    String these = hosts(names);
    String others = hosts(RealCluster.without(names(), names));
    drop(back ? dropped(these, others) + "\n" + dropped(others, these) : dropped(these, others));
  }

  /// Drops all packets between agents.
  void cutAll() throws TestbedFailed {
    List<String> rules = new ArrayList<>();
    for (String name : names()) {
      rules.add(dropped(hosts(List.of(name)), hosts(RealCluster.without(names(), List.of(name)))));
    }
    drop(String.join("\n", rules));
  }

  private static String dropped(String from, String to) {
    return "ip saddr { %s } ip daddr { %s } counter drop".formatted(from, to);
  }

  private void drop(String rules) throws TestbedFailed {
    Drops.begin(namespace(), rules);
  }

  /// Heals a partition; see [Drops#end].
  void heal() throws TestbedFailed, InterruptedException {
    Drops.end(namespace(), running.values());
  }

  /// @throws TestbedFailed if an agent has exited unexpectedly
  public void requireRunning() throws TestbedFailed {
    for (Child agent : running.values()) {
      agent.requireRunning();
    }
  }

  public String awaitLeader() throws TestbedFailed, InterruptedException {
    return Child.await("an election", Agent.START_MAX, running.values(), this::leader);
  }

  /// The agent that claims leadership in the highest term.
  private Optional<String> leader() {
    String leader = null;
    long highest = 0;
    for (Agent agent : agents.values()) {
      try {
        GroupStatus group = agent.group();
        if (group.leads() && group.term() > highest) {
          leader = agent.name();
          highest = group.term();
        }
      } catch (TestbedFailed _) {
        // The agent does not respond.
      }
    }
    return Optional.ofNullable(leader);
  }

  /// Writes one key through this agent.
  ///
  /// @return whether the write was acknowledged in time
  public boolean write(String name) {
    try {
      byte[] value = {'v'};
      agents.get(name).ask(agent -> agent.send("PUT", "/v1/kv", value, "key", "k"));
      return true;
    } catch (TestbedFailed _) {
      return false;
    }
  }

  private Namespace namespace() {
    if (place instanceof Namespace namespace) {
      return namespace;
    }
    throw new IllegalStateException("cuts are made in a namespace of our own");
  }

  private String hosts(List<String> names) {
    return String.join(
        ", ", names.stream().map(name -> agents.get(name).address().split(":", 2)[0]).toList());
  }

  @Override
  public void close() {
    kill(List.copyOf(running.keySet()));
  }
}
