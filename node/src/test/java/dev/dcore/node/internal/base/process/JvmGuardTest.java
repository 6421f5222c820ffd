package dev.dcore.node.internal.base.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.Awaited;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the process guard for Windows, which can run on any OS. The guarded commands are JVMs, so
/// they are portable too.
@Tag("real-time")
class JvmGuardTest {
  /// With an argument, this program starts a sleeping child, prints the child's pid, and exits with
  /// code 7 when its standard input closes.
  static final class Command {
    public static void main(String[] arguments) throws Exception {
      if (arguments.length == 0) {
        Thread.sleep(Duration.ofMinutes(10));
        return;
      }
      System.out.println(java().start().pid());
      int _ = System.in.read();
      System.exit(7);
    }

    static ProcessBuilder java(String... arguments) throws Exception {
      Path classes =
          Path.of(Command.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
      ProcessBuilder builder =
          new ProcessBuilder(java, "-Xint", "-cp", classes.toString(), Command.class.getName());
      builder.command().addAll(List.of(arguments));
      return builder;
    }
  }

  private static GuardedProcess start() throws Exception {
    return GuardedProcess.start(Command.java("parent"), Duration.ZERO, OperatingSystem.WINDOWS);
  }

  private static ProcessHandle childOf(Process command) throws IOException {
    return ProcessHandle.of(Long.parseLong(command.inputReader().readLine())).orElseThrow();
  }

  private static void assertEnds(ProcessHandle process) throws Exception {
    assertTrue(
        Awaited.value(() -> !process.isAlive() || Processes.isZombie(process.pid()), is -> is));
  }

  @Test
  void aCommandAndItsChildAreKilledAfterTheGracePeriod() throws Exception {
    GuardedProcess command = start();
    ProcessHandle child = childOf(command.process());

    assertNotEquals(7, command.stop(Duration.ZERO));

    assertEnds(child);
  }

  @Test
  void aCommandAndItsChildAreKilledWhenTheProgramDies() throws Exception {
    Process earlier = Command.java().start();
    Process command = Command.java("parent").start();
    ProcessHandle child = childOf(command);

    try (Writer lines = JvmGuard.builder().start().outputWriter()) {
      lines.write(earlier.pid() + "\ndetach\n" + command.pid() + "\n");
    }

    try {
      assertEnds(command.toHandle());
      assertEnds(child);
      assertTrue(earlier.isAlive());
    } finally {
      earlier.destroyForcibly();
    }
  }

  @Test
  void aDaemonOutlivesACommandThatIsDetached() throws Exception {
    GuardedProcess command = start();
    ProcessHandle child = childOf(command.process());
    try {
      command.detach();

      command.process().getOutputStream().close();
      assertEquals(7, command.process().waitFor());
      assertTrue(child.isAlive());
    } finally {
      child.destroyForcibly();
    }
  }
}
