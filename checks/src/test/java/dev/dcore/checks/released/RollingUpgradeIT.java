package dev.dcore.checks.released;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.cli.Dcore;
import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.node.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Upgrades agents to the current build one at a time under client load, following
/// `docs/operation/upgrades.md`. No call may fail and no data may be lost.
@Tag("real-time")
@Tag("soak")
class RollingUpgradeIT {
  private static final Duration PAUSE = Duration.ofMillis(Soak.size("dcore.pauseMillis", 40, 2));

  /// Outside `soak`, clients slow down while an agent starts, so that their calls are concentrated
  /// on the time when an agent leaves.
  private static final Duration STARTING_PAUSE = Soak.ON ? PAUSE : Duration.ofMillis(500);

  @TempDir private Path directory;
  private Dcore dcore;

  @BeforeEach
  void prepare() {
    dcore = new Dcore(directory);
  }

  @AfterEach
  void down() throws Exception {
    dcore.run("down");
  }

  @Test
  @Tag("soak-only")
  void agentsOfThisBuildAreReplaced() throws Exception {
    dcore.run("up", "--detach").succeeded();
    replaceAll();
  }

  @Test
  @Needs("git")
  @Timeout(value = 15, unit = TimeUnit.MINUTES) // It first builds the release.
  void agentsOfAReleaseAreReplaced() throws Exception {
    Release release = Release.latest();
    release.run(directory, "up", "--detach");
    assertEquals(List.of("n1", "n2", "n3"), agentsOf(release));
    replaceAll();
    assertEquals(List.of(), agentsOf(release));
  }

  /// Every agent has clients when it is replaced, and at least one is replaced while it is the
  /// leader.
  private void replaceAll() throws Exception {
    ClusterFile cluster = dcore.cluster();
    Path data = directory.resolve(".dcore");
    try (Node member =
            Node.builder()
                .name("program")
                .dataDirectory(directory.resolve("program"))
                .seeds(cluster.nodes().stream().map(RecordedNode::address).toArray(String[]::new))
                .clientOf(cluster.voters().toArray(String[]::new))
                .start()
                .awaitUp(PATIENCE);
        UpgradeLoad load = new UpgradeLoad(data, member.queue("jobs", Integer.class), PAUSE)) {
      load.start();
      load.awaitProgress();
      for (RecordedNode agent : cluster.nodes()) {
        dcore.run("leave", "--agent", agent.name()).succeeded();
        load.pause(STARTING_PAUSE);
        dcore.run("up", "--detach").succeeded();
        load.pause(PAUSE);
        awaitCaughtUp(agent.name());
        load.awaitProgress();
      }
      load.assertNothingFailedOrLost();
    }
  }

  /// Waits until the agent has applied everything that was committed before this call.
  private void awaitCaughtUp(String agent) throws Exception {
    long committed = dcore.client(dcore.leader()).get("/v1/group").number("commit");
    Calls.await(
        agent + " has caught up",
        () -> dcore.client(agent).get("/v1/group").number("applied") >= committed);
  }

  /// Returns the agents that run the release's jars.
  private List<String> agentsOf(Release release) throws Exception {
    List<String> found = new ArrayList<>();
    for (String agent : dcore.cluster().names()) {
      if (commandLine(dcore.pid(agent)).contains(release.root().toString())) {
        found.add(agent);
      }
    }
    return found;
  }

  private static String commandLine(long pid) {
    return ProcessHandle.of(pid).flatMap(process -> process.info().commandLine()).orElseThrow();
  }
}
