package dev.dcore.bench.kv;

import dev.dcore.node.internal.store.GroupApi.GroupStatus;
import dev.dcore.testbed.cluster.Agent;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.util.ArrayList;
import java.util.List;

/// Our own servers ("agents"), configured as `dcore up` would configure them.
final class DcoreServers implements KvServers {
  /// The element that separates the addresses from the voters' ids in the list that
  /// [#connectionDetails] returns.
  static final String VOTERS_SEPARATOR = "=";

  private final KvPlace place;
  private final List<Agent> agents;
  private final List<String> voters = new ArrayList<>();
  private int clients;

  DcoreServers(KvPlace place) throws TestbedFailed {
    this.place = place;
    this.agents = place.agents();
    for (Agent agent : agents) {
      voters.add(agent.voter());
    }
  }

  @Override
  public String version() {
    return "distributed-core with the same settings and JVM flags as `dcore up`";
  }

  @Override
  public List<String> command(int node) {
    Agent agent = agents.get(node);
    List<String> others =
        agents.stream().filter(each -> !each.equals(agent)).map(Agent::address).toList();
    return agent.command(others, voters);
  }

  @Override
  public Role role(int node, Child server) throws TestbedFailed {
    GroupStatus group = agents.get(node).group();
    return group.leader() == null ? Role.NONE : Role.of(group.leads());
  }

  /// Returns what a client needs to connect to the given nodes: a new data directory, the servers'
  /// addresses, a separator, and the voters' ids.
  @Override
  public List<String> connectionDetails(List<Integer> nodes) {
    List<String> connectionDetails = new ArrayList<>();
    connectionDetails.add(place.home().resolve("load-" + ++clients).toString());
    nodes.forEach(node -> connectionDetails.add(agents.get(node).address()));
    connectionDetails.add(VOTERS_SEPARATOR);
    connectionDetails.addAll(voters);
    return connectionDetails;
  }
}
