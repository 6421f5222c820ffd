package dev.dcore.node.internal.diagnostics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.io.internal.platform.OpenFiles;
import dev.dcore.kernel.testing.Needs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MachineChecksTest {
  @TempDir private Path directory;

  @Test
  void anOldJdkIsAnError() {
    assertEquals(Finding.Level.WRONG, MachineChecks.jdk(21, "h").level());
    assertEquals(Finding.Level.OK, MachineChecks.jdk(25, "h").level());
  }

  @Test
  void theHardLimitOfOpenFilesCounts() throws Exception {
    assertEquals(Finding.Level.WRONG, openFiles("100        256").level());
    assertEquals(Finding.Level.NOTE, openFiles("1024       4096").level());
    assertEquals(Finding.Level.OK, openFiles("1024       524288").level());
    assertEquals(Finding.Level.OK, openFiles("1024       unlimited").level());
  }

  @Test
  @Needs("linux")
  void withoutProcTheJvmReportsTheSameLimit() {
    assertEquals(
        MachineChecks.descriptors(OpenFiles.LIMITS),
        MachineChecks.descriptors(directory.resolve("none")));
  }

  @Test
  void aSlowClockSourceGetsANote() throws Exception {
    Files.writeString(directory.resolve("current_clocksource"), "hpet\n");
    assertEquals(Finding.Level.NOTE, MachineChecks.clockSource(directory).level());
    Files.writeString(directory.resolve("current_clocksource"), "tsc\n");
    assertEquals(Finding.Level.OK, MachineChecks.clockSource(directory).level());
  }

  @Test
  void aLongSchedulingDelayIsAnError() {
    assertEquals(
        List.of(Finding.Level.OK, Finding.Level.NOTE, Finding.Level.WRONG),
        List.of(1L, 50L, 400L).stream()
            .map(
                millis ->
                    MachineChecks.schedulingDelay(Duration.ofMillis(millis).toNanos()).level())
            .toList());
  }

  @Test
  void aHiccupOrTwoDoNotMakeAMachineBusy() {
    assertEquals(3, MachineChecks.maxWithoutOutliers(1, 400, 3, 300, 2));
    assertEquals(200, MachineChecks.maxWithoutOutliers(200, 400, 3, 300, 2));
  }

  private Finding openFiles(String limits) throws Exception {
    Path file = directory.resolve("limits");
    Files.writeString(
        file, "Max cpu time unlimited\nMax open files            " + limits + "  files\n");
    return MachineChecks.descriptors(file);
  }
}
