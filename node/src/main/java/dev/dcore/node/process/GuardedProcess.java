package dev.dcore.node.process;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/// A user's command that is stopped together with all that it has started, also when this program
/// is killed. Thread-safe.
///
/// The command is an ordinary child, in this program's process group, so it can use the terminal. A
/// second child, the guard, does the stopping. It reads these lines, and stops the command by
/// itself when they end early, which means that this program has died:
///
/// ```text
/// PID                the command has started
/// stop | detach      send TERM, and exit when all have ended | exit at once
/// kill               the time is over: send KILL
/// ```
///
/// The guard is a [ShellGuard], or on Windows a [JvmGuard].
public final class GuardedProcess {
  private static final String IDS = "DCORE_COMMANDS";

  /// Variables that the launcher may set for this JVM. It says what they were.
  private static final List<String> OF_LAUNCHER =
      List.of("LC_ALL", "JAVA_HOME", "MALLOC_ARENA_MAX");

  /// Time between TERM and KILL for a command whose program has died: a lock outlasts its holder by
  /// longer.
  private static final Duration ORPHAN_GRACE = Duration.ofMillis(1_500);

  /// A shell adds a signal's number to this. Codes above the range are a command's own, such as the
  /// 255 of `ssh`.
  private static final int SIGNALLED = 128;

  private static final int SIGNALS_MAX = 64;

  /// The exit code that Windows gives a process that Ctrl-C has ended.
  private static final int STATUS_CONTROL_C_EXIT = 0xC000013A;

  private final Process process;
  private final Process guard;

  /// Whether the guard was told to stop or to detach. Guarded by this.
  private boolean ordered;

  private GuardedProcess(Process process, Process guard) {
    this.process = process;
    this.guard = guard;
  }

  /// A builder with the environment that the user gave this program.
  public static ProcessBuilder builder(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command);
    for (String name : OF_LAUNCHER) {
      switch (System.getProperty("dcore.given." + name)) {
        case null -> {}
        case "" -> builder.environment().remove(name);
        case String given -> builder.environment().put(name, given);
      }
    }
    return builder;
  }

  /// Starts the command. Call [#stop] or [#detach] when it has ended.
  ///
  /// @throws IOException when it or its guard cannot be run
  public static GuardedProcess start(ProcessBuilder command) throws IOException {
    return start(command, ORPHAN_GRACE);
  }

  /// As [#start(ProcessBuilder)].
  ///
  /// @param orphanGrace between TERM and KILL when this program has died
  public static GuardedProcess start(ProcessBuilder command, Duration orphanGrace)
      throws IOException {
    return start(command, orphanGrace, OperatingSystem.current());
  }

  static GuardedProcess start(ProcessBuilder command, Duration orphanGrace, OperatingSystem system)
      throws IOException {
    String id = UUID.randomUUID().toString();
    ProcessBuilder guarding =
        switch (system) {
          case LINUX -> ShellGuard.builder(id, orphanGrace, Processes.hasProc());
          case MACOS -> ShellGuard.builder(id, orphanGrace, false);
          case WINDOWS -> JvmGuard.builder();
        };
    Process guard =
        guarding.redirectOutput(Redirect.DISCARD).redirectError(Redirect.DISCARD).start();
    try {
      command.environment().merge(IDS, id, (outer, own) -> outer + " " + own);
      GuardedProcess started = new GuardedProcess(command.start(), guard);
      started.tell(Long.toString(started.process.pid()));
      return started;
    } catch (IOException | RuntimeException e) {
      guard.destroyForcibly();
      throw e;
    }
  }

  /// Whether an exit code says that a signal or Ctrl-C has ended the command.
  public static boolean isSignal(int exitCode) {
    return (exitCode > SIGNALLED && exitCode <= SIGNALLED + SIGNALS_MAX)
        || exitCode == STATUS_CONTROL_C_EXIT;
  }

  /// The command's own process.
  public Process process() {
    return process;
  }

  /// Sends TERM to the command and all that it has started, and KILL after the grace period.
  /// Returns when they have ended, even if the caller is interrupted. A later call can shorten the
  /// period. Windows has no TERM, so there the command gets no notice.
  ///
  /// @return the command's exit code
  public int stop(Duration grace) {
    order("stop");
    guard.onExit().completeOnTimeout(guard, grace.toNanos(), TimeUnit.NANOSECONDS).join();
    if (guard.isAlive()) {
      tell("kill");
    }
    guard.onExit().join();
    // The guard itself may have been killed. Unlike the process, its handle closes no output.
    boolean _ = process.toHandle().destroyForcibly();
    return process.onExit().join().exitValue();
  }

  /// Leaves alone what the command has left running. After [#stop] has begun, it waits for that.
  public void detach() {
    order("detach");
    guard.onExit().join();
  }

  private synchronized void order(String order) {
    if (!ordered) {
      ordered = true;
      tell(order);
    }
  }

  private synchronized void tell(String line) {
    try {
      OutputStream lines = guard.getOutputStream();
      lines.write((line + "\n").getBytes(StandardCharsets.US_ASCII));
      lines.flush();
    } catch (IOException _) {
      // The guard has ended.
    }
  }
}
