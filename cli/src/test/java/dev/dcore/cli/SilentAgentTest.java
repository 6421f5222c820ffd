package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.node.JobQueue;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.agent.Agent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `dcore queue work` on a connection that stays open but carries nothing.
@Tag("real-time")
class SilentAgentTest {
  @TempDir private Path directory;

  /// The job has one attempt, so it is dead if its visibility timeout expires.
  @Test
  void aWorkerLeavesASilentConnectionBeforeItLosesItsJob() throws Exception {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    // Only an insecure agent can be reached through a proxy without TLS.
    try (Agent agent = Agent.start(Node.builder().name("n1").insecure(true), directory, address)) {
      AdminClient admin = AdminClient.of(agent.facts(), directory);
      Path token = Files.writeString(directory.resolve("worker-token"), admin.token());
      Path done = directory.resolve("done");
      CommandLineTest.run("queue", "put", "q", "job", "--attempts=1", "--data-dir=" + directory)
          .succeeded();
      JobQueue<String> queue = agent.node().queue("q", String.class);
      try (FaultyProxy proxy = new FaultyProxy(admin.address().port(), () -> silentOnce(done))) {
        Process worker =
            ChildCommand.builder(
                    "queue",
                    "work",
                    "q",
                    "--time=15s",
                    "--agent=" + proxy.address(),
                    "--token-file=" + token,
                    "--",
                    "touch",
                    done.toString())
                .start();
        try {
          Dcore.await(
              "the job is acknowledged",
              PATIENCE,
              () -> {
                assertEquals(List.of(), queue.list(true, new byte[0], 1).get().jobs());
                return queue.list(false, new byte[0], 1).get().jobs().isEmpty();
              });
          assertEquals(List.of(), queue.list(true, new byte[0], 1).get().jobs());
        } finally {
          worker.destroyForcibly();
        }
      }
    }
  }

  /// Drops everything once the file exists, unless the connection is newer than the file.
  private static FaultyProxy.Filter silentOnce(Path file) {
    boolean isNewer = Files.exists(file);
    return _ -> isNewer || !Files.exists(file);
  }
}
