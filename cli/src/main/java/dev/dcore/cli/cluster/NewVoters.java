package dev.dcore.cli.cluster;

import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.agents.DataDirectory;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.store.StoreLeader;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.store.GroupApi;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Adjusts the Raft voters of the replicated store when `dcore up` starts more or fewer agents than
/// before.
///
/// A cluster that grows gets as many voters as a new cluster of that size. Otherwise a store that
/// began on one agent would still depend on that agent alone. When a cluster shrinks, the dropped
/// agents are removed from the voters. Otherwise they would count as failed voters, which makes a
/// majority harder to reach.
final class NewVoters {

  /// Timeout for the voter change request. It exceeds the time that a new voter gets to catch up.
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(60);

  private NewVoters() {}

  /// Adds and removes voters to match the plan. A failure only prints a warning, because the
  /// cluster is running and the user can change the voters by hand.
  static void adjust(ClusterFile cluster, ClusterPlan plan, Path dataDirectory)
      throws CommandFailed, InterruptedException {
    if (cluster.voters().isEmpty() || (plan.added().isEmpty() && plan.dropped().isEmpty())) {
      return;
    }
    List<RecordedNode> candidates = plan.added().isEmpty() ? List.of() : cluster.nodes();
    List<String> add = List.of();
    List<String> remove = List.of();
    try {
      // First estimate which agents to add from the voters in the cluster file. If the leader
      // cannot be reached, the warning below uses this estimate to suggest a command.
      add = toPromote(candidates, cluster.voters(), dataDirectory);
      AdminClient leader = leader(cluster, dataDirectory);
      List<String> voters = Caller.of(leader).call(GroupApi.STATUS).voterIds();
      add = toPromote(candidates, voters, dataDirectory);
      remove = voters.stream().filter(ids(plan.dropped(), dataDirectory)::contains).toList();
      if (!add.isEmpty() || !remove.isEmpty()) {
        List<String> ids =
            Caller.of(leader.within(CHANGE_TIMEOUT))
                .call(GroupApi.CHANGE_VOTERS, new GroupApi.ChangeVoters(add, remove))
                .voterIds();
        cluster.withVoters(ids).write(dataDirectory);
      }
    } catch (IOException e) {
      System.err.println(
          DataDirectory.inCommands(
              dataDirectory,
              "the store's voters could not be changed ("
                  + e.getMessage()
                  + "): run `dcore voters"
                  + (add.isEmpty() ? "" : " --add " + String.join(",", add))
                  + (remove.isEmpty() ? "" : " --remove " + String.join(",", remove))
                  + "`"));
    }
  }

  /// Returns the names of the agents to promote to voters. Prefers the oldest agents, because they
  /// remain if the cluster later shrinks.
  static List<String> toPromote(List<RecordedNode> nodes, List<String> voters, Path dataDirectory)
      throws IOException {
    int missing = ClusterPlan.votersOf(nodes.size()) - voters.size();
    List<String> names = new ArrayList<>();
    for (RecordedNode node : nodes) {
      if (names.size() < missing
          && Collections.disjoint(voters, ids(List.of(node), dataDirectory))) {
        names.add(node.name());
      }
    }
    return names;
  }

  private static Set<String> ids(List<RecordedNode> nodes, Path dataDirectory) throws IOException {
    Set<String> ids = new TreeSet<>();
    for (RecordedNode node : nodes) {
      Node.findIdentity(node.directory(dataDirectory)).map(NodeId::toString).ifPresent(ids::add);
    }
    return ids;
  }

  private static AdminClient leader(ClusterFile cluster, Path dataDirectory)
      throws IOException, InterruptedException {
    List<AdminClient> clients = new ArrayList<>();
    for (RecordedNode node : cluster.nodes()) {
      clients.add(node.client(dataDirectory));
    }
    AdminClient found = StoreLeader.find(clients.getFirst(), clients, true);
    if (Caller.of(found).call(GroupApi.STATUS).leader() == null) {
      throw new IOException("the store has no leader");
    }
    return found;
  }
}
