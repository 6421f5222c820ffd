package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;

import dev.dcore.node.process.Processes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A command in a JVM of its own, for tests of signals and of the working directory. It needs no
/// packaged build.
final class ChildCommand {
  private ChildCommand() {}

  /// Starts it as the launcher does for a user whose `LC_ALL` is `POSIX`.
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

  /// Kills it, and waits until all that it has started has ended.
  static void killAndAwaitDescendants(Process command) throws Exception {
    List<ProcessHandle> all = command.descendants().toList();
    // Unlike the process, its handle closes no pipes, which would end a command that writes.
    command.toHandle().destroyForcibly();
    Dcore.await(
        "its processes end",
        PATIENCE,
        () -> all.stream().allMatch(each -> !each.isAlive() || Processes.isZombie(each.pid())));
  }
}
