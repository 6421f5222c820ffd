package dev.dcore.cli.cluster;

import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.agents.DataDirectory;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.crdt.CrdtApi;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.members.MembersApi;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Removes surplus agents from the cluster when `dcore up` is run with fewer nodes than before.
/// Otherwise an agent that stopped without handing over its data would still count as a CRDT
/// replica, which would make quorums harder to reach.
final class DroppedAgents {
  private DroppedAgents() {}

  /// Removes the dropped agents. A failure only prints a warning, because the cluster is running
  /// and the operator can remove them by hand.
  static void forget(ClusterFile cluster, List<RecordedNode> dropped, Path dataDirectory) {
    for (RecordedNode each : dropped) {
      try {
        Caller agent = Caller.of(cluster.nodes().getFirst().client(dataDirectory));
        var _ = agent.call(CrdtApi.FORGET, new CrdtApi.Forget(each.name()));
        forceLeave(agent, each.name());
      } catch (IOException e) {
        System.err.println(
            DataDirectory.inCommands(
                dataDirectory,
                "quorums may still count %s (%s): run `dcore crdt forget %s`"
                    .formatted(each.name(), e.getMessage(), each.name())));
      }
    }
  }

  /// Marks the member as having left. `crdt forget` alone is not enough: it edits the list of CRDT
  /// replicas, and that list does not exist before the first CRDT update.
  private static void forceLeave(Caller agent, String member) throws IOException {
    try {
      var _ = agent.call(MembersApi.FORCE_LEAVE, new MembersApi.OfMember(member));
    } catch (AdminClient.Refused _) {
      // The agent does not know this member, so its quorums already exclude the member.
    }
  }
}
