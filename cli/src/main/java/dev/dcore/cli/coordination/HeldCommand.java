package dev.dcore.cli.coordination;

import dev.dcore.cli.command.CommandFailed;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

/// A command that runs while something is held, and is stopped when that is lost.
final class HeldCommand {
  private static final int KILLED = 128 + 9;
  private static final Duration LOOK = Duration.ofMillis(20);

  /// Variables that the launcher may set for this JVM. It says what they were.
  private static final List<String> OF_LAUNCHER = List.of("LC_ALL", "JAVA_HOME");

  private final Process process;
  private final CountDownLatch stopped = new CountDownLatch(1);

  /// The command and its children, from when it is being stopped: its end cuts the way to them.
  private volatile List<ProcessHandle> ending = List.of();

  private HeldCommand(Process process) {
    this.process = process;
  }

  /// Starts it with the fencing token in `DCORE_FENCING_TOKEN`.
  static HeldCommand start(List<String> command, long fencingToken) throws CommandFailed {
    ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
    for (String name : OF_LAUNCHER) {
      switch (System.getProperty("dcore.given." + name)) {
        case null -> {}
        case "" -> builder.environment().remove(name);
        case String given -> builder.environment().put(name, given);
      }
    }
    builder.environment().put("DCORE_FENCING_TOKEN", Long.toString(fencingToken));
    try {
      return new HeldCommand(builder.start());
    } catch (IOException e) {
      throw new CommandFailed("the command cannot be run: " + e.getMessage(), e);
    }
  }

  /// Returns when it has ended, and after [#stop] when its children have, too.
  ///
  /// @return its exit code
  int await() throws InterruptedException {
    int exitCode = process.waitFor();
    if (!ending.isEmpty()) {
      stopped.await();
    }
    return exitCode;
  }

  /// Asks it and its children to end, and ends them by force after that time.
  ///
  /// @return its exit code
  int stop(Duration atMost) {
    long end = System.nanoTime() + atMost.toNanos();
    try {
      // Parents first: a shell whose child ends before it would go on with its next line.
      List<ProcessHandle> all =
          Stream.concat(withChildren(process.toHandle()), ending.stream()).distinct().toList();
      ending = all;
      all.forEach(ProcessHandle::destroy);
      awaitEnd(all, end);
      List<ProcessHandle> left = all.stream().filter(ProcessHandle::isAlive).toList();
      left.stream()
          // Each search reads all processes of the machine.
          .filter(each -> each.parent().filter(left::contains).isEmpty())
          .flatMap(HeldCommand::withChildren)
          .toList()
          .forEach(ProcessHandle::destroyForcibly);
      return process.isAlive() ? KILLED : process.exitValue();
    } finally {
      stopped.countDown();
    }
  }

  private static Stream<ProcessHandle> withChildren(ProcessHandle parent) {
    return Stream.concat(Stream.of(parent), parent.descendants());
  }

  private void awaitEnd(List<ProcessHandle> all, long end) {
    try {
      boolean _ = process.waitFor(Duration.ofNanos(end - System.nanoTime()));
      // The system tells only of the end of one's own children.
      while (all.stream().anyMatch(ProcessHandle::isAlive) && System.nanoTime() < end) {
        Thread.sleep(LOOK);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
