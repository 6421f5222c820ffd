package dev.dcore.cli.cluster;

import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.agents.ClusterLock;
import dev.dcore.cli.command.CommandFailed;
import java.nio.file.Path;
import java.time.Duration;

/// Restarts one agent of a local cluster, for `dcore chaos`.
public final class AgentRestart {
  /// Maximum time to wait for a killed process to exit. It normally takes milliseconds.
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration POLL = Duration.ofMillis(20);

  private AgentRestart() {}

  /// Waits a few seconds for a killed agent to exit.
  ///
  /// @return false if it is still running
  public static boolean awaitExit(Path dataDirectory, RecordedNode node)
      throws CommandFailed, InterruptedException {
    long deadline = System.nanoTime() + EXIT_TIMEOUT.toNanos();
    while (node.running(dataDirectory).isPresent()) {
      if (System.nanoTime() > deadline) {
        return false;
      }
      Thread.sleep(POLL);
    }
    return true;
  }

  /// Starts a killed agent and waits until it listens. Does not wait for it to join, because it may
  /// be partitioned from the others.
  ///
  /// @throws CommandFailed if the old process does not exit, or the new one fails to start
  public static void start(Path dataDirectory, String name)
      throws CommandFailed, InterruptedException {
    try (ClusterLock _ = ClusterLock.take(dataDirectory)) {
      ClusterFile cluster =
          ClusterFile.read(dataDirectory)
              .orElseThrow(
                  () ->
                      new CommandFailed(
                          "only agents of `dcore up` can be restarted here: no cluster is"
                              + " recorded in "
                              + dataDirectory));
      RecordedNode node =
          cluster
              .node(name)
              .orElseThrow(() -> CommandFailed.unknown("agent", name, cluster.names()));
      if (!awaitExit(dataDirectory, node)) {
        throw new CommandFailed(
            name + " is still running: `dcore chaos kill " + name + "` stops it");
      }
      new ClusterStart(cluster, dataDirectory, new StartGate()).startAlone(node);
    }
  }
}
