package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;

import dev.dcore.node.internal.base.process.Processes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Runs a command in a separate JVM, for tests of signals and of the working directory. It needs no
/// packaged build.
final class ChildCommand {
  private ChildCommand() {}

  /// Starts the command as the launcher would for a user with `LC_ALL=POSIX`.
  static Process start(String... arguments) throws IOException {
    return builder(arguments).start();
  }

  static ProcessBuilder builder(String... arguments) {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> command = new ArrayList<>(List.of(java, "-XX:TieredStopAtLevel=1"));
    command.add("-Ddcore.given.LC_ALL=POSIX");
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command);
  }

  /// Kills the command and waits until all its descendants have exited.
  static void killAndAwaitDescendants(Process command) throws Exception {
    List<ProcessHandle> all = command.descendants().toList();
    // Kill by handle: `Process` would also close the pipes, which would stop a child that writes.
    command.toHandle().destroyForcibly();
    Dcore.await(
        "its processes end",
        PATIENCE,
        () -> all.stream().allMatch(each -> !each.isAlive() || Processes.isZombie(each.pid())));
  }
}
