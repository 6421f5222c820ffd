package dev.dcore.cli.logging;

import static dev.dcore.kernel.monitoring.TraceEvent.Level.NOTABLE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.membership.swim.SwimTrace;
import dev.dcore.node.internal.diagnostics.AgentLog;
import dev.dcore.node.internal.diagnostics.TraceLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

class LoggingTest {
  private static final int LINES_MAX = 100_000;

  @TempDir private Path directory;

  /// Writes as fast as an agent that logs every step.
  @Test
  void theLogIsBoundedHoweverFastItGrows() throws Exception {
    Path older = directory.resolve(Logging.FILE + ".1");
    String line = "x".repeat(1_000);
    Logging.toFile(directory, Level.INFO, true, Logging.Format.TEXT);
    Logger logger = LoggerFactory.getLogger(LoggingTest.class);
    for (int i = 0; i < LINES_MAX && Files.notExists(older); i++) {
      logger.warn(line);
    }
    Logging.close();
    long bytes = Files.size(older);
    assertTrue(bytes > 8 << 20 && bytes < 9 << 20, () -> bytes + " bytes");
  }

  @Test
  void aLineOfJsonHasTheFieldsOfItsEvent() throws IOException {
    Logging.toFile(directory, Level.INFO, true, Logging.Format.JSON);
    new TraceLog().trace(0, new SwimTrace.Refuted(1, 2, "n3"));
    LoggerFactory.getLogger(LoggingTest.class).warn("it failed", new IOException("a\nb"));
    Logging.close();
    List<String> lines = Files.readAllLines(directory.resolve(Logging.FILE));
    assertEquals(2, lines.size(), lines::toString);
    assertTrue(
        lines
            .getFirst()
            .endsWith(
                """
                "level":"notable","text":"refuted accused=1 incarnation=2 accuser=n3",\
                "event":"refuted","fields":{"accused":1,"incarnation":2,"accuser":"n3"}}\
                """),
        lines::toString);
    AgentLog log = new AgentLog(directory, new AgentLog.Wanted(9, NOTABLE, Instant.EPOCH));
    assertTrue(log.past().getLast().text().startsWith("it failed\njava.io.IOException: a\nb"));
    log.close();
  }

  @Test
  void aMessageIsOneLineAndThoseOfAnErrorAreIndented() throws IOException {
    Logging.toFile(directory, Level.INFO, true, Logging.Format.TEXT);
    Logger logger = LoggerFactory.getLogger(LoggingTest.class);
    logger.warn("it says {}", "a\n2026-01-01 WARN forged\u001b[2J");
    logger.warn("it failed", new IOException("b\n2026-01-01 WARN forged"));
    Logging.close();
    List<String> lines = Files.readAllLines(directory.resolve(Logging.FILE));
    // The two messages, plus the line that names the exception.
    assertEquals(3, lines.stream().filter(line -> !line.matches("\\s.*")).count(), lines::toString);
    assertTrue(lines.getFirst().endsWith("it says a?2026-01-01 WARN forged?[2J"), lines::toString);
  }
}
