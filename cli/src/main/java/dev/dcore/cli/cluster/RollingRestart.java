package dev.dcore.cli.cluster;

import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.node.internal.diagnostics.DiagnosticsApi;
import dev.dcore.node.internal.endpoints.Caller;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/// Restarts agents one at a time, so that the cluster stays available. Each agent hands over its
/// resources first.
final class RollingRestart {
  /// Maximum time for a restarted agent to become ready, which includes its replica catching up.
  private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);

  /// How long an agent must stay ready before the next one is restarted. If an application fails
  /// soon after it starts, this keeps it from being rolled out to every agent.
  private static final Duration STABLE_PERIOD = Duration.ofSeconds(4);

  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);
  private static final Duration POLL = Duration.ofMillis(100);

  private final Path dataDirectory;
  private final StartGate gate;
  private final List<RecordedNode> attempted = new ArrayList<>();

  RollingRestart(Path dataDirectory, StartGate gate) {
    this.dataDirectory = dataDirectory;
    this.gate = gate;
  }

  /// Restarts the given nodes in order, and returns the updated cluster.
  ///
  /// @param customize adjusts how each agent is started
  /// @param why the end of the progress message, such as "with a certificate"
  ClusterFile restart(
      ClusterFile cluster,
      List<RecordedNode> nodes,
      UnaryOperator<ClusterStart> customize,
      String why)
      throws CommandFailed, InterruptedException {
    attempted.clear();
    ClusterFile updatedCluster = cluster;
    for (RecordedNode node : List.copyOf(nodes)) {
      attempted.add(node);
      System.err.println("restarting " + node.name() + " " + why + "…");
      var _ = DownCommand.stop(updatedCluster, List.of(node), dataDirectory);
      updatedCluster =
          customize
              .apply(new ClusterStart(updatedCluster, dataDirectory, gate))
              .start(List.of(node), List.of());
      awaitReady(node);
    }
    return updatedCluster;
  }

  /// Returns the nodes that the last [#restart] call stopped, whether or not they came back.
  List<RecordedNode> attempted() {
    return List.copyOf(attempted);
  }

  /// Waits until the agent has been ready without interruption for `STABLE_PERIOD`. If the next
  /// agent were stopped earlier, the cluster could lose its majority.
  private void awaitReady(RecordedNode node) throws CommandFailed, InterruptedException {
    long deadlineNanos = System.nanoTime() + READY_TIMEOUT.toNanos();
    long lastNotReadyNanos = System.nanoTime();
    long reportedNanos = lastNotReadyNanos;
    while (System.nanoTime() - lastNotReadyNanos < STABLE_PERIOD.toNanos()) {
      try {
        var _ = Caller.of(node.client(dataDirectory)).call(DiagnosticsApi.READY);
      } catch (IOException e) {
        lastNotReadyNanos = System.nanoTime();
        if (lastNotReadyNanos > deadlineNanos) {
          throw new CommandFailed(
              node.name()
                  + " is not ready, because "
                  + e.getMessage()
                  + ": the agents keep their previous settings",
              e);
        }
        if (lastNotReadyNanos - reportedNanos > PROGRESS_INTERVAL.toNanos()) {
          reportedNanos = lastNotReadyNanos;
          System.err.println("waiting for " + node.name() + ", because " + e.getMessage() + "…");
        }
      }
      gate.requireOpen();
      Thread.sleep(POLL);
    }
  }
}
