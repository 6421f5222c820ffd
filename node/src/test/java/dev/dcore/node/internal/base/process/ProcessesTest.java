package dev.dcore.node.internal.base.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
class ProcessesTest {
  @Test
  void withoutProcAProcessIsKnownByItsStartTime(@TempDir Path home) {
    ProcessHandle own = ProcessHandle.current();
    Instant start = own.info().startInstant().orElseThrow();

    assertTrue(Processes.using(home, own.pid(), start, false).isPresent());
    assertFalse(Processes.using(home, own.pid(), start.minusSeconds(60), false).isPresent());
  }

  @Test
  void systemsAreKnownByTheNamesThatTheJdkGivesThem() {
    assertEquals(
        List.of(OperatingSystem.LINUX, OperatingSystem.MACOS, OperatingSystem.WINDOWS),
        Stream.of("Linux", "Mac OS X", "Windows Server 2025").map(OperatingSystem::named).toList());
  }

  @Test
  void ctrlCIsASignalOnEverySystem() {
    assertEquals(
        List.of(130, 0xC000013A),
        Stream.of(0, 1, 128, 130, 255, -1, 0xC000013A).filter(GuardedProcess::isSignal).toList());
  }
}
