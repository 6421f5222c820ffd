package dev.dcore.node.internal.diagnostics;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.dcore.kernel.monitoring.TraceEvent.Level;
import dev.dcore.kernel.testing.WindowsLike;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/// Tests tailing an agent's log.
final class AgentLogTest {
  @Test
  void aRotationIsFollowedWhereFilesHaveNoKeys() throws Exception {
    Path directory = new WindowsLike().directory();
    Path file = directory.resolve(AgentLog.FILE);
    Files.writeString(file, "2026-01-01T12:00:00.123Z WARN  in the old file\n");

    try (var log = new AgentLog(directory, new AgentLog.Wanted(10, Level.WARNING, Instant.EPOCH))) {
      assertEquals(1, log.past().size());
      assertNull(log.poll(Duration.ZERO));
      Files.move(file, directory.resolve(AgentLog.FILE + ".1"));
      Files.writeString(file, "2026-01-01T12:00:01.123Z WARN  new\n");

      assertEquals("new", log.poll(PATIENCE).text());
    }
  }
}
