package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.node.internal.base.process.GuardedProcess;
import dev.dcore.node.internal.base.process.OperatingSystem;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// A running shell command that never outlives this program, even if the program is killed. This
/// matters for queue workers: when a dead worker's job is reassigned, the old command is not still
/// running. The command runs in `bash`, with no standard input. Thread-safe.
///
/// ```java
/// queue.work((job, _) -> {
///   try (ShellCommand command = ShellCommand.start("make all", Map.of("TARGET", job.target()))) {
///     command.await(Duration.ofMinutes(10)); // close() kills it if it is still running
///   }
/// });
/// ```
@Api
public final class ShellCommand implements AutoCloseable {
  /// How much output is kept. The tail is kept, because errors usually come last.
  private static final int OUTPUT_CHARS_MAX = 16_384;

  /// How long to wait for remaining output after the command exits. A process that has left the
  /// process group may hold the pipe open forever.
  private static final Duration OUTPUT_DRAIN_TIMEOUT = Duration.ofSeconds(1);

  /// Matches ANSI escape sequences, and control characters other than newline and tab.
  private static final String CONTROL_CHARACTERS =
      "\\x1b\\[[\\d;?]*[A-Za-z]|[\\x00-\\x1f\\x7f-\\x9f&&[^\\n\\t]]";

  /// The time between SIGTERM and SIGKILL.
  private static final Duration GRACE = Duration.ofSeconds(2);

  /// A wrapper script that runs the command in its own process group, so that Ctrl-C reaches only
  /// this program. When the command exits, the script kills any processes left in the group. The
  /// wrapper's own job-control messages are discarded.
  private static final String WRAPPER_SCRIPT =
      """
      exec 2>/dev/null
      set -m
      bash -c "$1" </dev/null 2>&1 &
      trap '' HUP INT QUIT TERM
      wait $!
      code=$?
      kill -9 -- -$!
      exit $code
      """;

  private final GuardedProcess guarded;
  private final Process process;
  private final Thread reader;
  private final StringBuilder output = new StringBuilder();

  private ShellCommand(GuardedProcess guarded) {
    this.guarded = guarded;
    this.process = guarded.process();
    this.reader = Thread.ofPlatform().daemon().name("dcore-command").start(this::read);
    var _ = process.onExit().thenRunAsync(guarded::detach, Thread::startVirtualThread);
  }

  /// Starts a command.
  ///
  /// @param environment variables to add to this program's environment
  /// @throws IOException if `bash` cannot be found, and always on Windows
  public static ShellCommand start(String command, Map<String, String> environment)
      throws IOException {
    return start(command, environment, OperatingSystem.current());
  }

  static ShellCommand start(String command, Map<String, String> environment, OperatingSystem system)
      throws IOException {
    if (system == OperatingSystem.WINDOWS) {
      // Windows may have bash, but the processes that it starts in WSL cannot be found or stopped.
      throw new IOException(
          "ShellCommand needs bash and signals, which Windows lacks: run this program in WSL, or"
              + " use ProcessBuilder");
    }
    ProcessBuilder builder =
        GuardedProcess.builder(List.of("bash", "-c", WRAPPER_SCRIPT, "bash", command))
            .redirectErrorStream(true);
    builder.environment().putAll(environment);
    return new ShellCommand(GuardedProcess.start(builder));
  }

  private void read() {
    char[] buffer = new char[OUTPUT_CHARS_MAX];
    try (InputStream in = process.getInputStream();
        Reader text = new InputStreamReader(in, StandardCharsets.UTF_8)) {
      for (int count = text.read(buffer); count >= 0; count = text.read(buffer)) {
        synchronized (output) {
          output.append(buffer, 0, count);
          output.delete(0, Math.max(0, output.length() - OUTPUT_CHARS_MAX));
        }
      }
    } catch (IOException _) {
      // The pipe was closed.
    }
  }

  /// Waits for the command to exit.
  ///
  /// @return false if it is still running after this time
  public boolean await(Duration time) throws InterruptedException {
    boolean ended = process.waitFor(time.toNanos(), TimeUnit.NANOSECONDS);
    if (ended) {
      var _ = reader.join(OUTPUT_DRAIN_TIMEOUT);
    }
    return ended;
  }

  /// Returns the command's exit code.
  ///
  /// @throws IllegalThreadStateException if the command is still running
  public int exitCode() {
    return process.exitValue();
  }

  /// Returns the last 16,384 characters of standard output and standard error so far, without
  /// colours and other control characters.
  public String output() {
    synchronized (output) {
      return output.toString().replaceAll(CONTROL_CHARACTERS, "");
    }
  }

  /// Terminates the command, if it is still running, and all processes that it started. It sends
  /// SIGTERM, then SIGKILL after two seconds, and returns when they have exited.
  @Override
  public void close() {
    if (process.isAlive()) {
      int _ = guarded.stop(GRACE);
    } else {
      guarded.detach();
    }
  }
}
