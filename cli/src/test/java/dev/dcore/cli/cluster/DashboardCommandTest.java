package dev.dcore.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.dcore.node.internal.base.process.OperatingSystem;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DashboardCommandTest {
  @Test
  void aBrowserIsOpenedOnlyWhereThereIsAScreen() {
    assertNull(DashboardCommand.opener(Map.of("HOME", "/root"), OperatingSystem.LINUX));
    assertEquals(
        "xdg-open", DashboardCommand.opener(Map.of("DISPLAY", ":0"), OperatingSystem.LINUX));
    assertEquals("open", DashboardCommand.opener(Map.of(), OperatingSystem.MACOS));
    assertEquals("explorer", DashboardCommand.opener(Map.of(), OperatingSystem.WINDOWS));
  }
}
