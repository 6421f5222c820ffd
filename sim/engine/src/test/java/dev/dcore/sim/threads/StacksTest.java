package dev.dcore.sim.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class StacksTest {
  @Test
  void librariesFramesAreCutOnlyAroundOtherCode() {
    assertEquals(
        "java.Queue ch.qos.logback.Worker java.Thread",
        shown("java.Queue", "ch.qos.logback.Worker", "java.Thread"));
    assertEquals("java.Queue Shop", shown("java.Lock", "java.Queue", "Shop", "java.Thread"));
  }

  private static String shown(String... types) {
    StackTraceElement[] stack =
        Stream.of(types)
            .map(type -> new StackTraceElement(type, "run", null, -1))
            .toArray(StackTraceElement[]::new);
    return Stacks.frames(stack).replaceAll("\\s+at|\\.run.*", "").strip();
  }
}
