package dev.dcore.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests `--election-timeout` and the related `doctor` finding.
@Tag("real-time")
class ElectionTimeoutCommandsTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({"agent, 100ms", "up, 1m"})
  void aTimeoutOutOfRangeIsRefusedBeforeAnythingStarts(String command, String timeout) {
    Dcore dcore = new Dcore(directory);

    Dcore.Ended ended = dcore.runHere(command, "--election-timeout", timeout);

    assertEquals(2, ended.exitCode(), ended::err);
    assertTrue(ended.err().contains("between 250ms and 10s"), ended::err);
    assertFalse(Files.exists(dcore.dataDirectory()));
  }

  @Test
  void doctorNotesThatTheTimeoutsDiffer() throws Exception {
    Dcore dcore = new Dcore(directory);
    try (LocalAgents agents = LocalAgents.up(dcore, 2, "raft")) {
      dcore.cluster().withElectionMillis(600).write(dcore.dataDirectory());
      agents.restart(dcore, "n2");

      String note = "the election timeouts differ (500ms on n1; 600ms on n2)";
      String said = dcore.look(ended -> ended.out().contains(note), "doctor").out();

      assertTrue(said.contains(note), said);
    }
  }
}
