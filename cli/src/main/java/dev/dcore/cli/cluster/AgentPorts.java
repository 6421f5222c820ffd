package dev.dcore.cli.cluster;

import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.transport.Address;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Chooses the ports of the agents that `dcore up` starts. Each agent needs two: one for traffic
/// between members, and one for the admin API.
public final class AgentPorts {
  private AgentPorts() {}

  /// Returns a new node for each name, with two free ports each.
  ///
  /// @param assigned the ports to avoid, because they are already assigned
  static List<RecordedNode> choose(List<String> names, Set<Integer> assigned) throws CommandFailed {
    List<Integer> ports = FreePorts.find(2 * names.size(), assigned);
    return IntStream.range(0, names.size())
        .mapToObj(
            i ->
                new RecordedNode(
                    names.get(i),
                    FreePorts.HOST + ":" + ports.get(i),
                    FreePorts.HOST + ":" + ports.get(names.size() + i),
                    null))
        .toList();
  }

  static Set<Integer> of(List<RecordedNode> nodes) {
    Set<Integer> ports = new HashSet<>();
    nodes.forEach(node -> of(node).forEach(ports::add));
    return ports;
  }

  /// Checks the ports of a stopped agent, and returns those that another process is using.
  public static List<Integer> taken(RecordedNode stopped) {
    return of(stopped).filter(port -> !FreePorts.isFree(port)).toList();
  }

  /// Returns the names of the added agents that have a port conflict. Either another program took
  /// the port before the agent could bind it, or the user chose the same port for `--dns` or
  /// `--etcd`.
  static List<String> withPortConflicts(
      ClusterFile cluster, List<RecordedNode> added, Path dataDirectory) {
    Set<Integer> userPorts = userPorts(cluster);
    return added.stream()
        .map(node -> cluster.node(node.name()).orElseThrow())
        .filter(
            node ->
                of(node).anyMatch(userPorts::contains)
                    || (node.running(dataDirectory).isEmpty() && !taken(node).isEmpty()))
        .map(RecordedNode::name)
        .toList();
  }

  /// Returns a copy of the cluster in which the named agents have newly chosen ports.
  static ClusterFile replace(ClusterFile cluster, List<String> names) throws CommandFailed {
    Set<Integer> assigned = userPorts(cluster);
    assigned.addAll(of(cluster.nodes()));
    ClusterFile changed = cluster;
    for (RecordedNode node : choose(names, assigned)) {
      changed = changed.with(node);
    }
    return changed;
  }

  /// Returns the ports for DNS and etcd's API, which the user has chosen.
  private static Set<Integer> userPorts(ClusterFile cluster) {
    Set<Integer> ports = new HashSet<>();
    for (String name : cluster.names()) {
      ports.add(cluster.dnsPort(name));
      ports.add(cluster.etcdPort(name));
    }
    return ports;
  }

  private static Stream<Integer> of(RecordedNode node) {
    return Stream.of(node.address(), node.admin()).flatMap(AgentPorts::port);
  }

  /// Returns the address's port, or an empty stream if the address is malformed, as it may be in a
  /// hand-edited `cluster.json`. The agent reports that error when it starts.
  private static Stream<Integer> port(String address) {
    try {
      return Stream.of(Address.parse(address).port());
    } catch (IllegalArgumentException _) {
      return Stream.empty();
    }
  }
}
