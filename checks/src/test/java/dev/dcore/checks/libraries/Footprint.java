package dev.dcore.checks.libraries;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;

/// Runs 500 seeds of a program. After each hundred it prints the kilobytes in use: on the heap, and
/// for classes and compiled code.
final class Footprint {
  private Footprint() {}

  /// @param words one of the [Programs]
  public static void main(String[] words) {
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    for (long seed = 1; seed <= 500; seed++) {
      String why = Seeded.attempt(Programs.valueOf(words[0]), seed).why();
      if (!why.isEmpty()) {
        throw new AssertionError("seed " + seed + ": " + why);
      }
      if (seed % 100 == 0) {
        memory.gc();
        IO.println(
            (memory.getHeapMemoryUsage().getUsed() + memory.getNonHeapMemoryUsage().getUsed())
                / 1_000);
      }
    }
  }
}
