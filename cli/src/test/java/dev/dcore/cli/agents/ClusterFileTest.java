package dev.dcore.cli.agents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterFileTest {
  private static final ClusterFile CLUSTER =
      new ClusterFile(
          "dcore",
          "gossip",
          List.of(
              new RecordedNode(
                  "n1",
                  "127.0.0.1:7101",
                  "127.0.0.1:7201",
                  new AgentProcess(4711, Instant.parse("2026-01-01T12:00:00.120Z"))),
              new RecordedNode("n2", "127.0.0.1:7102", "127.0.0.1:7202", null)),
          List.of("--detect-within", "3s"),
          List.of("000102030405060708090a0b0c0d0e0f"),
          0,
          "websocket",
          true);

  @TempDir private Path directory;

  @Test
  void whatIsWrittenIsReadAgain() throws Exception {
    CLUSTER.write(directory);
    assertEquals(Optional.of(CLUSTER), ClusterFile.read(directory));
  }

  @Test
  void anOlderFileHasNoDetectionOptions() throws Exception {
    ClusterFile none =
        new ClusterFile("dcore", "gossip", CLUSTER.nodes(), List.of(), List.of(), 0, "", false);
    assertEquals(none, ClusterFile.parse(none.text()));
    assertTrue(!none.text().contains("wish"), none.text());
  }

  @Test
  void noFileIsNoCluster() throws Exception {
    assertEquals(Optional.empty(), ClusterFile.read(directory));
  }

  @Test
  void aDamagedFileIsNamed() throws Exception {
    Path file = directory.resolve(ClusterFile.NAME);
    Files.writeString(file, "{\"format\": 1, \"nodes\": 7");
    CommandFailed failed = assertThrows(CommandFailed.class, () -> ClusterFile.read(directory));
    assertTrue(String.valueOf(failed.getMessage()).contains(file.toString()), failed::toString);
    assertEquals(1, String.valueOf(failed.getMessage()).lines().count(), failed::toString);
  }

  @Test
  void aLaterFormatIsRefused() {
    String later = CLUSTER.text().replace("\"format\" : 1", "\"format\" : 2");
    assertThrows(IOException.class, () -> ClusterFile.parse(later));
  }

  /// Neither a changed clock nor a copied directory that records the same PID affects the result.
  @Test
  @Needs("linux")
  void anAgentIsTheProcessThatUsesItsDirectory(@TempDir Path home, @TempDir Path copy)
      throws IOException {
    ProcessHandle self = ProcessHandle.current();
    AgentProcess ours = new AgentProcess(self.pid(), Instant.EPOCH);
    assertFalse(ours.runsIn(home));
    try (var _ = Files.newOutputStream(home.resolve("lock"))) {
      assertTrue(ours.runsIn(home));
      assertFalse(ours.runsIn(copy));
    }
  }

  @Test
  @Needs("posix")
  void linksAreReplacedAndNotFollowedAndNoOtherUserCanRead() throws Exception {
    Path victim = Files.writeString(directory.resolve("victim"), "mine");
    Files.createSymbolicLink(directory.resolve(ClusterFile.NAME), victim);
    Files.createSymbolicLink(directory.resolve(ClusterFile.NAME + ".new"), victim);
    CLUSTER.write(directory);
    assertEquals("mine", Files.readString(victim));
    assertEquals(CLUSTER, ClusterFile.read(directory).orElseThrow());
    assertEquals(
        "rw-------",
        PosixFilePermissions.toString(
            Files.getPosixFilePermissions(directory.resolve(ClusterFile.NAME))));
  }
}
