package dev.dcore.node.internal.base.process;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// Checks whether the agent recorded in a data directory is still running.
///
/// The recorded pid alone does not prove this. The pid may have been reused, or the directory may
/// have been copied from another agent that is still running. The process must therefore also have
/// a file in that directory open, as an agent always does. If its open files cannot be listed, its
/// start time is compared with the recorded start time instead.
public final class Processes {
  /// The tolerance when comparing start times. The operating system derives them from its boot
  /// time, which shifts a little when the clock is set.
  private static final Duration START_TOLERANCE = Duration.ofSeconds(2);

  private static final Path PROC = Path.of("/proc");

  private Processes() {}

  /// Returns the process with this pid, if it is running and is the agent of the directory.
  ///
  /// @param home the agent's data directory
  public static Optional<ProcessHandle> using(Path home, long pid, Instant startedAt) {
    return using(home, pid, startedAt, hasProc());
  }

  /// Like the public overload, but lets tests simulate a system without procfs.
  ///
  /// @param proc whether the system has a `/proc`
  static Optional<ProcessHandle> using(Path home, long pid, Instant startedAt, boolean proc) {
    return ProcessHandle.of(pid)
        .filter(ProcessHandle::isAlive)
        .filter(_ -> !isZombie(pid))
        .filter(
            handle ->
                proc
                    ? hasOpenFileIn(home, handle, startedAt)
                    : startTimeMatches(handle, startedAt));
  }

  /// Whether procfs is available. On Windows, `/proc` could be an ordinary directory.
  static boolean hasProc() {
    return OperatingSystem.current() == OperatingSystem.LINUX
        && Files.exists(PROC.resolve("self", "stat"));
  }

  private static boolean hasOpenFileIn(Path home, ProcessHandle handle, Instant startedAt) {
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(PROC.resolve(Long.toString(handle.pid()), "fd"))) {
      Path real = home.toRealPath();
      for (Path file : files) {
        if (pointsInto(real, file)) {
          return true;
        }
      }
      return false;
    } catch (NoSuchFileException _) {
      return false;
    } catch (IOException _) {
      return startTimeMatches(handle, startedAt); // The process belongs to another user.
    }
  }

  private static boolean pointsInto(Path directory, Path link) {
    try {
      return Files.readSymbolicLink(link).startsWith(directory);
    } catch (IOException _) {
      return false; // The process has closed the file in the meantime.
    }
  }

  private static boolean startTimeMatches(ProcessHandle handle, Instant startedAt) {
    return handle
        .info()
        .startInstant()
        .map(start -> Duration.between(start, startedAt).abs().compareTo(START_TOLERANCE) <= 0)
        .orElse(false);
  }

  /// Whether the process has exited but was not reaped, as happens in a container without an init
  /// process.
  public static boolean isZombie(long pid) {
    // With procfs, a missing state means that the process has just been reaped.
    return state(pid).map(state -> state == 'Z').orElseGet(Processes::hasProc);
  }

  /// Whether a signal such as SIGSTOP has stopped the process; false where there is no `/proc`.
  public static boolean isStopped(long pid) {
    return state(pid).filter(state -> state == 'T').isPresent();
  }

  private static Optional<Character> state(long pid) {
    if (!hasProc()) {
      return Optional.empty();
    }
    try {
      String stat = Files.readString(PROC.resolve(Long.toString(pid), "stat"));
      return Optional.of(stat.charAt(stat.lastIndexOf(')') + 2));
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
