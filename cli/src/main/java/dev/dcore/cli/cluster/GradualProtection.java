package dev.dcore.cli.cluster;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.internal.protocols.secrets.Protection;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.security.SecurityApi;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Enables encryption in a running insecure cluster for `dcore up --secure`, stopping only one
/// agent at a time.
///
/// First each agent restarts with a certificate, and still sends plaintext. Once all can receive
/// encrypted traffic, they start sending it. Once all send it, they reject plaintext. Only then is
/// the cluster recorded as protected, so an interrupted run resumes where it stopped.
final class GradualProtection {

  private final Path dataDirectory;
  private final StartGate gate;

  GradualProtection(Path dataDirectory, StartGate gate) {
    this.dataDirectory = dataDirectory;
    this.gate = gate;
  }

  /// Enables encryption, and returns a copy of `cluster` that is marked as protected. All agents
  /// must be running.
  ClusterFile protect(ClusterFile cluster) throws CommandFailed, InterruptedException {
    List<RecordedNode> nodesWithoutCertificate = new ArrayList<>();
    for (RecordedNode node : cluster.nodes()) {
      if (!hasCertificate(node)) {
        nodesWithoutCertificate.add(node);
      }
    }
    ClusterFile restartedCluster =
        new RollingRestart(dataDirectory, gate)
            .restart(
                cluster, nodesWithoutCertificate, ClusterStart::prepared, "with a certificate");
    for (Protection level : List.of(Protection.SENDING, Protection.COMPLETE)) {
      for (RecordedNode node : restartedCluster.nodes()) {
        var _ = AgentCalls.call(client(node), SecurityApi.PROTECT, new SecurityApi.Level(level));
      }
    }
    return restartedCluster.withGuard();
  }

  private boolean hasCertificate(RecordedNode node) throws CommandFailed, InterruptedException {
    return AgentCalls.ask(
        client(node),
        agent -> {
          try {
            var _ = Caller.of(agent).call(SecurityApi.CERTIFICATES);
            return true;
          } catch (AdminClient.Refused _) {
            return false;
          }
        });
  }

  private AdminClient client(RecordedNode node) throws CommandFailed {
    try {
      return node.client(dataDirectory);
    } catch (IOException e) {
      throw new CommandFailed(
          "encryption is not enabled on all agents, because "
              + e.getMessage()
              + ": run this command again",
          e);
    }
  }
}
