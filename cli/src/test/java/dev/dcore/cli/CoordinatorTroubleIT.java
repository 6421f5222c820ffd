package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.adapters.etcd.EtcdServer;
import dev.dcore.cli.cluster.FreePorts;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.Coordinators;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.internal.base.metrics.Health;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests what `status`, `doctor` and the readiness check report when an agent's etcd is unhealthy.
@Tag("real-time")
@Needs("etcd")
class CoordinatorTroubleIT {

  @Test
  void statusDoctorAndReadinessReportAFullOrStoppedEtcd(@TempDir Path directory) throws Exception {
    Dcore dcore = new Dcore(directory);
    EtcdServer server =
        new EtcdServer(directory.resolve("etcd"), FreePorts.find(1, Set.of()).getFirst());
    List<String> command = new ArrayList<>(server.command());
    command.add("--quota-backend-bytes=200000");
    Process etcd =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("etcd.log").toFile())
            .start();
    try {
      server.awaitReady(PATIENCE);
      NodeBuilder builder =
          Node.builder()
              .name("a")
              .bind("127.0.0.1:0")
              .coordinator(Coordinators.etcd(server.endpoint()));
      try (Agent agent =
          Agent.start(builder, dcore.dataDirectory(), NodeBuilder.listenAddress("127.0.0.1:0"))) {
        Node node = agent.node();
        Dcore.await("it is ready", PATIENCE, () -> Health.ready(node).ok());
        String well = dcore.look(it -> it.out().contains("etcd answers a"), "doctor").out();
        assertTrue(well.contains("etcd answers a") && !well.contains("--expect"), well);

        var large = node.keyValues().bytes().put(new byte[] {1}, new byte[300_000]);
        assertTrue(large.handle((_, failure) -> failure != null).get(), "it is over the quota");
        assertFalse(Health.ready(node).ok());
        assertEquals(1, assertSays(dcore, "doctor", "etcd is full").exitCode());
        var _ = assertSays(dcore, "status", "etcd is full");

        etcd.destroyForcibly().waitFor();
        var _ = assertSays(dcore, "status", "etcd does not answer a");
      }
    } finally {
      etcd.destroyForcibly().waitFor();
    }
  }

  private static Dcore.Ended assertSays(Dcore dcore, String command, String words)
      throws Exception {
    Dcore.Ended ended = dcore.look(it -> it.out().contains(words), command);
    assertTrue(ended.out().contains(words), ended::toString);
    return ended;
  }
}
