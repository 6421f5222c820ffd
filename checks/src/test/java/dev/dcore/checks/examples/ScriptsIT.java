package dev.dcore.checks.examples;

import static dev.dcore.kernel.testing.Patience.BUILD_PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore;
import dev.dcore.node.admin.AgentFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the examples that run as separate programs from the agents, using the existing build of
/// `./dcore`.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
class ScriptsIT {
  private static final Path ROOT = Path.of("").toAbsolutePath().getParent();

  @TempDir private Path directory;

  private Process start(Path said, List<String> command) throws IOException {
    ProcessBuilder builder = new Dcore(directory).process(command);
    return builder.redirectErrorStream(true).redirectOutput(said.toFile()).start();
  }

  @Test
  void workersAndAnAgentDieAndNoJobIsLost() throws Exception {
    Path said = directory.resolve("said");
    Process example = start(said, List.of(ROOT.resolve("examples/queue/run").toString(), "80"));
    assertTrue(example.waitFor(BUILD_PATIENCE), () -> text(said));
    assertEquals(0, example.exitValue(), () -> text(said));
    assertTrue(text(said).contains("80 of 80 jobs are done, 0 are lost"), () -> text(said));
  }

  @Test
  void theManagementAgentStartsADeadAgentAgain() throws Exception {
    ExampleCluster cluster = ExampleCluster.running();
    Path said = directory.resolve("said");
    Process ops =
        start(
            said,
            List.of(ROOT.resolve("examples/ops/run").toString(), cluster.directory().toString()));
    try {
      ExampleCluster.await("it watches", () -> text(said).contains("Now kill a node"));
      long before = pid(cluster, "n2");
      cluster.kill("n2");
      ExampleCluster.await("n2 runs again", () -> pid(cluster, "n2") != before);
      assertTrue(text(said).contains("n2 has been dead for 5 seconds: restart"), () -> text(said));
    } finally {
      ops.destroy();
      assertTrue(ops.waitFor(BUILD_PATIENCE));
    }
  }

  private static long pid(ExampleCluster cluster, String agent) throws IOException {
    return AgentFacts.read(cluster.directory().resolve(agent)).map(AgentFacts::pid).orElse(0L);
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      return e.toString();
    }
  }
}
