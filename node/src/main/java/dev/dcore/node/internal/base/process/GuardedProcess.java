package dev.dcore.node.internal.base.process;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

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
///      or detach   leave the processes running, and expect line 1 of the next command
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

  /// Starts commands one after another. They share a guard until one is stopped, because starting a
  /// guard costs more than a short command. Not thread-safe.
  public static final class Series implements AutoCloseable {
    private final Duration orphanGrace;
    private @Nullable GuardedProcess last;

    /// @param orphanGrace the time between TERM and KILL if this program has died
    public Series(Duration orphanGrace) {
      this.orphanGrace = orphanGrace;
    }

    /// Like [GuardedProcess#start(ProcessBuilder)].
    public GuardedProcess start(ProcessBuilder command) throws IOException {
      Guard idle = idleGuard();
      Guard next = idle != null ? idle : Guard.start(orphanGrace, OperatingSystem.current());
      last = next.watch(command, true);
      return last;
    }

    private @Nullable Guard idleGuard() {
      return last != null && last.isDetached() && last.guard.process.isAlive() ? last.guard : null;
    }

    /// Ends the guard, unless it still has a command.
    @Override
    public void close() {
      Guard idle = idleGuard();
      if (idle != null) {
        idle.end();
      }
    }
  }

  private static final class Guard {
    private final Process process;
    private final String id;

    /// How many commands this guard has had. The guard process counts them too.
    private long commands;

    private Guard(Process process, String id) {
      this.process = process;
      this.id = id;
    }

    static Guard start(Duration orphanGrace, OperatingSystem system) throws IOException {
      String id = UUID.randomUUID().toString();
      ProcessBuilder builder =
          switch (system) {
            case LINUX -> ShellGuard.builder(id, orphanGrace, Processes.hasProc());
            case MACOS -> ShellGuard.builder(id, orphanGrace, false);
            case WINDOWS -> JvmGuard.builder();
          };
      return new Guard(
          builder.redirectOutput(Redirect.DISCARD).redirectError(Redirect.DISCARD).start(), id);
    }

    /// Starts a command.
    ///
    /// @param shared whether the guard outlives the command if that is detached
    GuardedProcess watch(ProcessBuilder command, boolean shared) throws IOException {
      try {
        commands++;
        command
            .environment()
            .merge(COMMAND_IDS_VARIABLE, id + "-" + commands, (outer, own) -> outer + " " + own);
        Process started = command.start();
        send(Long.toString(started.pid()));
        return new GuardedProcess(started, this, shared);
      } catch (IOException | RuntimeException e) {
        end();
        throw e;
      }
    }

    synchronized void send(String line) {
      try {
        OutputStream lines = process.getOutputStream();
        lines.write((line + "\n").getBytes(StandardCharsets.US_ASCII));
        lines.flush();
      } catch (IOException _) {
        // The guard has ended.
      }
    }

    /// Ends a guard that has no command.
    void end() {
      process.destroyForcibly().onExit().join();
    }
  }

  private enum Instruction {
    NONE,
    STOP,
    DETACH
  }

  private final Process process;
  private final Guard guard;
  private final boolean sharesGuard;

  /// What the guard has been told about this command. Guarded by `this`.
  private Instruction instruction = Instruction.NONE;

  private GuardedProcess(Process process, Guard guard, boolean sharesGuard) {
    this.process = process;
    this.guard = guard;
    this.sharesGuard = sharesGuard;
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
    return start(command, ORPHAN_GRACE, OperatingSystem.current());
  }

  static GuardedProcess start(ProcessBuilder command, Duration orphanGrace, OperatingSystem system)
      throws IOException {
    return Guard.start(orphanGrace, system).watch(command, false);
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
    if (instructOnce(Instruction.STOP)) {
      Process stopping = guard.process;
      stopping.onExit().completeOnTimeout(stopping, grace.toNanos(), TimeUnit.NANOSECONDS).join();
      if (stopping.isAlive()) {
        guard.send("kill");
      }
      stopping.onExit().join();
    }
    // Kill the command directly too, in case the guard itself was killed. Use the ProcessHandle,
    // because Process.destroyForcibly would also close the command's output streams.
    boolean _ = process.toHandle().destroyForcibly();
    return process.onExit().join().exitValue();
  }

  /// Lets the command's remaining descendants keep running. If [#stop] has begun, waits for it
  /// instead.
  public void detach() {
    if (!instructOnce(Instruction.DETACH)) {
      guard.process.onExit().join();
    } else if (!sharesGuard) {
      guard.end();
    }
  }

  private synchronized boolean isDetached() {
    return instruction == Instruction.DETACH;
  }

  /// Instructs the guard unless it already has an instruction, and returns whether it has this one.
  private synchronized boolean instructOnce(Instruction wanted) {
    if (instruction == Instruction.NONE) {
      instruction = wanted;
      guard.send(wanted.name().toLowerCase(Locale.ROOT));
    }
    return instruction == wanted;
  }
}
