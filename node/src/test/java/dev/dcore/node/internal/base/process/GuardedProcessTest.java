package dev.dcore.node.internal.base.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.Awaited;
import java.io.IOException;
import java.io.Writer;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("real-time")
@Timeout(60)
@Needs("posix")
class GuardedProcessTest {
  /// Shorter than the minute after which the scripts exit on their own.
  private static final Duration GRACE = Duration.ofSeconds(50);

  private static final String CLEANS_UP =
      "trap 'sleep 0.3; echo cleaned >>$0; exit' TERM; echo started >$0;"
          + " for i in $(seq 600); do sleep 0.1; done";

  @TempDir private Path directory;

  @ParameterizedTest
  @EnumSource(names = {"LINUX", "MACOS"})
  void aStoppedScriptRunsNoFurtherLineAndItsChildMayCleanUp(OperatingSystem system)
      throws Exception {
    GuardedProcess command = start("sh -c \"$1\" $0; echo next >>$0", CLEANS_UP, system);

    assertEquals(128 + 15, command.stop(GRACE));
    assertEquals(List.of("started", "cleaned"), said());
  }

  @Test
  @Needs("linux")
  void aProcessWhoseParentHasEndedIsStoppedToo() throws Exception {
    GuardedProcess command = start("sh -c \"$1\" $0 & exit 3", CLEANS_UP);
    command.process().waitFor();

    assertEquals(3, command.stop(GRACE));
    assertEquals(List.of("started", "cleaned"), said());
  }

  @ParameterizedTest
  @EnumSource(names = {"LINUX", "MACOS"})
  void anOrphanWithoutTheEnvironmentIsFoundByItsProcessGroup(OperatingSystem system)
      throws Exception {
    String leader =
        "(env -i PATH=\"$PATH\" sh -c \"$1\" $0.own &); until [ -s $0.own ]; do sleep 0.05; done;"
            + " echo started >$0; sleep 60";
    String script =
        "exec bash -c 'set -m; sh -c \"$2\" $0 \"$1\" & wait' $0 \"$1\" '" + leader + "'";
    GuardedProcess command = start(script, CLEANS_UP, system);

    assertEquals(128 + 15, command.stop(GRACE));
    assertEquals(List.of("started", "cleaned"), Files.readAllLines(directory.resolve("said.own")));
  }

  @Test
  void aProcessThatIgnoresTermIsKilled() throws Exception {
    GuardedProcess command = start("trap '' TERM; echo started >$0; sleep 60", "");

    assertEquals(128 + 9, command.stop(Duration.ZERO));
  }

  /// Bash 5.2 loses a trap now and then, and no shell can trap a signal that it inherits as
  /// ignored.
  @Test
  void theGracePeriodEndsAlthoughNoSignalReachesTheGuard() throws Exception {
    Process command = new ProcessBuilder("sh", "-c", "trap '' TERM; echo; exec sleep 20").start();
    assertEquals('\n', command.getInputStream().read());
    ProcessBuilder guard =
        ShellGuard.builder(directory.toString(), Duration.ZERO, Processes.hasProc());
    guard.command().addAll(0, List.of("sh", "-c", "trap '' USR1 USR2 ALRM; exec \"$@\"", "sh"));

    try (Writer lines = guard.redirectError(Redirect.DISCARD).start().outputWriter()) {
      lines.write(command.pid() + "\nstop\nkill\n");
    }

    assertEquals(128 + 9, command.waitFor());
  }

  @Test
  void aDaemonOutlivesACommandThatIsDetached() throws Exception {
    String daemon = "echo started >$0; until [ -e $0.go ]; do sleep 0.05; done; echo lives >>$0";
    GuardedProcess command = start("timeout 60 sh -c \"$1\" $0 &", daemon);
    command.process().waitFor();

    command.detach();

    Files.createFile(directory.resolve("said.go"));
    assertEquals(List.of("started", "lives"), Awaited.value(this::said, all -> all.size() == 2));
  }

  @Test
  @Needs("linux")
  void aSharedGuardStopsOnlyTheCurrentCommand() throws Exception {
    Path said = Files.createFile(directory.resolve("said"));
    String daemon = "until [ -e $0.go ]; do sleep 0.05; done; echo lives >>$0";
    try (GuardedProcess.Series series = new GuardedProcess.Series(Duration.ZERO)) {
      GuardedProcess first = series.start(script("timeout 60 sh -c \"$1\" $0 &", daemon));
      first.process().waitFor();
      first.detach();
      GuardedProcess second = series.start(script("sh -c \"$1\" $0 & exit 3", CLEANS_UP));
      second.process().waitFor();
      assertTrue(Awaited.value(() -> !said().isEmpty(), begun -> begun));
      assertEquals(0, first.stop(GRACE));
      assertEquals(List.of("started"), said());

      assertEquals(3, second.stop(GRACE));

      Files.createFile(Path.of(said + ".go"));
      assertEquals(
          List.of("started", "cleaned", "lives"),
          Awaited.value(this::said, all -> all.size() == 3));
      assertEquals(128 + 15, series.start(script("exec sleep 60", "")).stop(GRACE));
    }
  }

  /// Returns a command whose `$0` is the file that [#said] reads.
  private ProcessBuilder script(String script, String argument) {
    List<String> command =
        List.of("sh", "-c", script, directory.resolve("said").toString(), argument);
    return GuardedProcess.builder(command).redirectError(Redirect.DISCARD);
  }

  /// Returns when the script has written its first line to the file `$0`.
  private GuardedProcess start(String script, String argument) throws Exception {
    return start(script, argument, OperatingSystem.current());
  }

  private GuardedProcess start(String script, String argument, OperatingSystem system)
      throws Exception {
    Files.createFile(directory.resolve("said"));
    GuardedProcess started = GuardedProcess.start(script(script, argument), Duration.ZERO, system);
    assertTrue(Awaited.value(() -> !said().isEmpty(), begun -> begun));
    return started;
  }

  private List<String> said() throws IOException {
    return Files.readAllLines(directory.resolve("said"));
  }
}
