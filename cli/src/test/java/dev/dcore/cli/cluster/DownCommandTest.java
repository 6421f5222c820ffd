package dev.dcore.cli.cluster;

import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.cli.agents.AgentProcess;
import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.internal.base.process.OperatingSystem;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
class DownCommandTest {
  /// On Linux this JVM counts as the agent's process while it has a file of the agent open. The JDK
  /// refuses to signal it.
  @Test
  @Needs("linux")
  void withoutSignalsAnAgentThatIsStillStartingIsAskedToLeave(@TempDir Path data) throws Exception {
    ClusterFile cluster =
        ClusterPlan.make(
                data, new ClusterPlan.Request(1, null, "gossip", null, true, List.of(), List.of()))
            .cluster();
    RecordedNode node = cluster.nodes().getFirst().with(AgentProcess.of(ProcessHandle.current()));
    Path home = node.directory(data);
    PrivateFiles.createDirectories(home);
    FutureTask<DownCommand.Result> down =
        new FutureTask<>(
            () -> DownCommand.stop(cluster, List.of(node), data, OperatingSystem.WINDOWS));

    try (OutputStream _ = Files.newOutputStream(home.resolve(AgentLauncher.OUTPUT_FILE))) {
      Thread.ofPlatform().daemon().start(down);
      NodeBuilder builder = Node.builder().name(node.name()).bind(node.address()).insecure(true);
      try (Agent agent = Agent.start(builder, home, NodeBuilder.listenAddress(node.admin()))) {
        agent.node().whenDown().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      }
    }

    assertEquals("stopped n1\n", down.get(PATIENCE_SECONDS, TimeUnit.SECONDS).render(false));
  }
}
