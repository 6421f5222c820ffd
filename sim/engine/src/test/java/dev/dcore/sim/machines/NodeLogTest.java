package dev.dcore.sim.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.monitoring.TraceEvent.Level;
import org.junit.jupiter.api.Test;

final class NodeLogTest {
  @Test
  void aWarningKeepsItsExceptionWithoutTimeAndStack() {
    String entry =
        """
        2026-01-01T00:00:05.508Z WARN  the application shop failed
          java.lang.IllegalStateException: no stock
        \tat Shop.ship(Shop.java:7)
        """;

    assertEquals(
        new NodeLog(
            "the application shop failed: java.lang.IllegalStateException: no stock",
            Level.WARNING),
        NodeLog.of(entry));
  }

  @Test
  void lowerLevelsAndOtherLayoutsAreDetails() {
    assertEquals(
        new NodeLog("no ERROR", Level.DETAIL), NodeLog.of("12:00:01 [loop] INFO no ERROR\n"));
    assertEquals(new NodeLog("hello", Level.DETAIL), NodeLog.of("hello\n"));
  }
}
