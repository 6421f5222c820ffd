package dev.dcore.io.internal.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class CulpritTest {
  private static String culprit(String... classes) {
    Throwable bug = new IllegalStateException();
    bug.setStackTrace(
        Stream.of(classes)
            .map(name -> new StackTraceElement(name, "write", null, 1))
            .toArray(StackTraceElement[]::new));
    return NodeLoop.culprit(bug);
  }

  @Test
  void thePartThatTheNodeCalledIsNamed() {
    assertEquals(
        " in shop.Engine.write",
        culprit("java.util.List", "lib.Pages", "shop.Engine", "dev.dcore.Store", "shop.Main"));
  }

  @Test
  void theNodesOwnBugBlamesNoCaller() {
    assertEquals("", culprit("java.util.List", "dev.dcore.Store", "shop.Main"));
  }
}
