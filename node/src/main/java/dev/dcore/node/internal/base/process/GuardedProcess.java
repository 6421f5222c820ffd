package dev.dcore.node.internal.base.process;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/// A user's command that is stopped together with all its descendants, even if this program is
/// killed. Thread-safe.
///
/// The command is an ordinary child, in this program's process group, so it can use the terminal. A
/// second child process, the *guard*, is responsible for stopping it. This program controls the
/// guard by writing the following lines to its standard input. If the input ends early, this
/// program has died, and the guard stops the command on its own.
///
/// ```text
/// line 1: PID      the command has started with this process id
/// line 2: stop     send TERM, and exit once all processes have ended
///      or detach   exit immediately, and leave the processes running
/// line 3: kill     the grace period is over, so send KILL
/// ```
///
/// The guard is a [ShellGuard], or on Windows a [JvmGuard].
public final class GuardedProcess {
  /// The environment variable by which a guard recognizes the descendants of its command.
  private static final String COMMAND_IDS_VARIABLE = "DCORE_COMMANDS";

  /// Environment variables that the launcher script may override for this JVM. The script passes
  /// the original values as system properties, so that [#builder] can restore them for the command.
  private static final List<String> LAUNCHER_VARIABLES =
      List.of("LC_ALL", "JAVA_HOME", "MALLOC_ARENA_MAX");

  /// The time between TERM and KILL if this program has died. It is short enough that the command
  /// is gone before any lock held by this program expires.
  private static final Duration ORPHAN_GRACE = Duration.ofMillis(1_500);

  /// A shell reports death by signal N as exit code 128 + N. Codes beyond the range of signals,
  /// such as the 255 of `ssh`, come from the command itself.
  private static final int SIGNAL_EXIT_BASE = 128;

  private static final int SIGNALS_MAX = 64;

  /// The exit code that Windows gives a process that Ctrl-C has ended.
  private static final int STATUS_CONTROL_C_EXIT = 0xC000013A;

  private final Process process;
  private final Process guard;

  /// Whether `stop` or `detach` has been sent to the guard process. Accessed only while holding
  /// this object's lock.
  private boolean instructionSent;

  private GuardedProcess(Process process, Process guard) {
    this.process = process;
    this.guard = guard;
  }

  /// Returns a builder whose environment is the one that the user started this program with. The
  /// launcher script's overrides are undone.
  public static ProcessBuilder builder(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command);
    for (String name : LAUNCHER_VARIABLES) {
      switch (System.getProperty("dcore.given." + name)) {
        case null -> {}
        case "" -> builder.environment().remove(name);
        case String original -> builder.environment().put(name, original);
      }
    }
    return builder;
  }

  /// Starts the command. After the command has ended, call [#stop] or [#detach].
  ///
  /// @throws IOException if the command or its guard cannot be started
  public static GuardedProcess start(ProcessBuilder command) throws IOException {
    return start(command, ORPHAN_GRACE);
  }

  /// Starts the command like [#start(ProcessBuilder)], with a custom grace period.
  ///
  /// @param orphanGrace the time between TERM and KILL if this program has died
  public static GuardedProcess start(ProcessBuilder command, Duration orphanGrace)
      throws IOException {
    return start(command, orphanGrace, OperatingSystem.current());
  }

  static GuardedProcess start(ProcessBuilder command, Duration orphanGrace, OperatingSystem system)
      throws IOException {
    String id = UUID.randomUUID().toString();
    ProcessBuilder guardBuilder =
        switch (system) {
          case LINUX -> ShellGuard.builder(id, orphanGrace, Processes.hasProc());
          case MACOS -> ShellGuard.builder(id, orphanGrace, false);
          case WINDOWS -> JvmGuard.builder();
        };
    Process guard =
        guardBuilder.redirectOutput(Redirect.DISCARD).redirectError(Redirect.DISCARD).start();
    try {
      command
          .environment()
          .merge(COMMAND_IDS_VARIABLE, id, (inheritedIds, newId) -> inheritedIds + " " + newId);
      GuardedProcess started = new GuardedProcess(command.start(), guard);
      started.sendToGuard(Long.toString(started.process.pid()));
      return started;
    } catch (IOException | RuntimeException e) {
      guard.destroyForcibly();
      throw e;
    }
  }

  /// Whether an exit code says that a signal or Ctrl-C has ended the command.
  public static boolean isSignal(int exitCode) {
    return (exitCode > SIGNAL_EXIT_BASE && exitCode <= SIGNAL_EXIT_BASE + SIGNALS_MAX)
        || exitCode == STATUS_CONTROL_C_EXIT;
  }

  /// The command's own process.
  public Process process() {
    return process;
  }

  /// Sends TERM to the command and its descendants, and KILL after the grace period. Returns when
  /// all have exited, even if the caller is interrupted. A later call can shorten the period.
  /// Windows has no TERM, so on Windows the command is killed without warning.
  ///
  /// @return the command's exit code
  public int stop(Duration grace) {
    instructOnce("stop");
    guard.onExit().completeOnTimeout(guard, grace.toNanos(), TimeUnit.NANOSECONDS).join();
    if (guard.isAlive()) {
      sendToGuard("kill");
    }
    guard.onExit().join();
    // Kill the command directly too, in case the guard itself was killed. Use the ProcessHandle,
    // because Process.destroyForcibly would also close the command's output streams.
    boolean _ = process.toHandle().destroyForcibly();
    return process.onExit().join().exitValue();
  }

  /// Lets the command's remaining descendants keep running. If [#stop] has begun, waits for it
  /// instead.
  public void detach() {
    instructOnce("detach");
    guard.onExit().join();
  }

  private synchronized void instructOnce(String instruction) {
    if (!instructionSent) {
      instructionSent = true;
      sendToGuard(instruction);
    }
  }

  private synchronized void sendToGuard(String line) {
    try {
      OutputStream lines = guard.getOutputStream();
      lines.write((line + "\n").getBytes(StandardCharsets.US_ASCII));
      lines.flush();
    } catch (IOException _) {
      // The guard has ended.
    }
  }
}
