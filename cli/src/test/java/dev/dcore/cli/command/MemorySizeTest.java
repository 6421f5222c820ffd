package dev.dcore.cli.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.cli.cluster.AgentMemory;
import dev.dcore.cli.cluster.JvmFlags;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MemorySizeTest {
  /// Uses `-Xmx`, which every JVM supports. `MaxRAM` is obsolete as of JDK 27, where an agent would
  /// size its heap by the machine's memory instead.
  @ParameterizedTest
  @CsvSource({
    "1g, -Xmx838860k",
    "4GiB, -Xmx3355443k",
    "256M, -Xmx143360k",
    "512Mi, -Xmx339968k",
    "1073741824, -Xmx838860k",
    "1tb, -Xmx858993459k"
  })
  void aBudgetSetsTheHeap(String typed, String flag) {
    AgentMemory memory = AgentMemory.of(MemorySize.parse(typed).bytes(), "memory", null);
    assertEquals(flag, memory.jvmFlags(false).getFirst());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "4", "4k", "4 g", "-1g", "1.5g", "255m", "1234567g"})
  void anInvalidSizeIsRefused(String typed) {
    assertThrows(IllegalArgumentException.class, () -> MemorySize.parse(typed));
  }

  @Test
  void agentsHaveNoFlagThatNewerJvmsDrop() throws Exception {
    assertEquals(0, JvmFlags.ofAgents().stream().filter(flag -> flag.contains("MaxRAM")).count());
  }
}
