package dev.dcore.node;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.internal.base.process.OperatingSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
class ShellCommandTest {
  @TempDir private Path directory;

  @Test
  @Needs("posix")
  void itsExitCodeAndOutputAreKnownAtItsEnd() throws Exception {
    String text = "echo \"$WHAT\"; printf '\\033[31mred\\033[0m\\r\\n' >&2; exit 3";
    try (ShellCommand command = ShellCommand.start(text, Map.of("WHAT", "it's \"so\""))) {
      assertTrue(command.await(PATIENCE));
      assertEquals(3, command.exitCode());
      assertEquals("it's \"so\"\nred\n", command.output());
    }
  }

  @Test
  void windowsIsRefusedByName() {
    IOException refused =
        assertThrows(
            IOException.class, () -> ShellCommand.start("true", Map.of(), OperatingSystem.WINDOWS));
    assertTrue(refused.getMessage().contains("Windows"), refused::getMessage);
  }

  @Test
  @Needs("posix")
  void theTailOfLongOutputIsKept() throws Exception {
    try (ShellCommand command = ShellCommand.start("seq 100000", Map.of())) {
      assertTrue(command.await(PATIENCE));
      assertEquals(16_384, command.output().length());
      assertTrue(command.output().endsWith("\n100000\n"));
    }
  }

  /// @return the child process whose id the command prints
  private static ProcessHandle child(ShellCommand command) throws InterruptedException {
    while (!command.output().contains("\n")) {
      assertFalse(command.await(Duration.ofMillis(20)));
    }
    return ProcessHandle.of(Long.parseLong(command.output().strip())).orElseThrow();
  }

  @Test
  @Needs("posix")
  void childProcessesAreStoppedWithTheCommand() throws Exception {
    ShellCommand command = ShellCommand.start("sleep 600 & echo $!; wait", Map.of());
    ProcessHandle child = child(command);
    command.close();
    assertNotEquals(0, command.exitCode());
    var _ = child.onExit().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  @Test
  @Needs("posix")
  void leftoverProcessesAreKilledWhenTheCommandExits() throws Exception {
    Path seen = directory.resolve("seen");
    String text =
        "sleep 600 >/dev/null 2>&1 & echo $!; until [ -e " + seen + " ]; do sleep 0.05; done";
    try (ShellCommand command = ShellCommand.start(text, Map.of())) {
      ProcessHandle child = child(command);
      Files.createFile(seen);
      assertTrue(command.await(PATIENCE));
      assertEquals(0, command.exitCode());
      var _ = child.onExit().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }
  }
}
