package dev.dcore.cli.sim.script;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

final class DifferenceTest {
  @Test
  void commonLinesAreAligned() {
    assertEquals(
        List.of("  a", "- b", "  c", "+ d"),
        Difference.of(List.of("a", "b", "c"), List.of("a", "c", "d")));
    assertEquals(
        List.of("  a", "- a", "  b"), Difference.of(List.of("a", "a", "b"), List.of("a", "b")));
    assertEquals(List.of(), Difference.of(List.of("a"), List.of("a")));
  }
}
