package dev.dcore.postgres.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Manages this JVM's temporary directory for PostgreSQL, and runs commands there as the server's
/// user. A watchdog process deletes the directory when the JVM exits, even if the JVM is killed.
final class Workspace {
  /// How long a program may run, in real time, before it is considered hung. The limit allows for a
  /// busy machine.
  static final Duration TIMEOUT = Duration.ofMinutes(5);

  /// The uid of `nobody`. If this JVM runs as root, the server runs as this user, because
  /// PostgreSQL refuses to run as root.
  static final int NOBODY = 65_534;

  /// The server's gid when it runs as `nobody`. Only this group may enter the directory. It is a
  /// reserved group with no members, which keeps out other processes that run as `nobody`.
  private static final int GROUP = 65_533;

  /// Matches a temporary directory that can hold the server's Unix sockets. A socket's path is
  /// limited to 107 bytes. It must not contain a comma, because `psql` would split the path there.
  private static final Pattern SOCKET_SAFE_PATH = Pattern.compile("/[\\w/. -]{0,44}");

  /// The watchdog's shell script, which deletes the directory once its standard input is closed. It
  /// retries, because a server that is shutting down may still create files.
  private static final String WATCHDOG =
      "trap '' HUP INT TERM; read -r _; for _ in 1 2 3 4 5; do rm -rf -- \"$0\" && break; sleep 1; done";

  private final Path directory;
  private final boolean runsAsRoot;
  private final int serverUid;
  private final Process watchdog;
  private int directoryCount;

  /// Creates the directory. If this JVM runs as root, the server gets the given uid.
  Workspace(int serverUid) throws IOException {
    this.serverUid = serverUid;
    String temporary = System.getProperty("java.io.tmpdir");
    runsAsRoot = Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0);
    boolean usable =
        SOCKET_SAFE_PATH.matcher(temporary).matches() && isReachable(Path.of(temporary));
    directory = Files.createTempDirectory(Path.of(usable ? temporary : "/tmp"), "dcore-postgres-");
    try {
      watchdog =
          new ProcessBuilder("setsid", "sh", "-c", WATCHDOG, directory.toString())
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
    } catch (IOException e) {
      Files.delete(directory);
      throw new IOException("setsid cannot be run: install the package util-linux", e);
    }
    if (runsAsRoot) {
      Files.setAttribute(directory, "unix:gid", GROUP);
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x---"));
    }
  }

  /// Whether the server's user may enter this directory.
  boolean isReachable(Path path) throws IOException {
    for (Path each = path.toRealPath(); runsAsRoot && each != null; each = each.getParent()) {
      if (((int) Files.getAttribute(each, "unix:mode") & 1) == 0) {
        return false;
      }
    }
    return true;
  }

  Path resolve(String name) {
    return directory.resolve(name);
  }

  synchronized Path newDirectory() throws IOException {
    Path subdirectory = Files.createDirectory(resolve(Integer.toString(++directoryCount)));
    restrictToServerUser(subdirectory);
    return subdirectory;
  }

  /// Makes a file accessible only to the server's user.
  void restrictToServerUser(Path file) throws IOException {
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    if (runsAsRoot) {
      Files.setAttribute(file, "unix:uid", serverUid);
    }
  }

  Path copy(Path data) throws IOException, InterruptedException {
    Path copy = newDirectory();
    var _ = run(asServer(copy, "cp", "-R", data + "/.", "."));
    return copy;
  }

  static void delete(Path data) throws IOException {
    try (Stream<Path> files = Files.walk(data)) {
      for (Path each : files.toList().reversed()) {
        Files.delete(each);
      }
    }
  }

  /// Makes the watchdog delete the directory now, and waits for it to finish.
  void discard() throws IOException, InterruptedException {
    watchdog.getOutputStream().close();
    var _ = watchdog.waitFor(TIMEOUT);
  }

  /// Returns a command that runs as the server's user.
  ProcessBuilder asServer(Path workingDirectory, String... command) {
    ProcessBuilder builder = command(command).directory(workingDirectory.toFile());
    if (runsAsRoot) {
      builder
          .command()
          .addAll(
              0, List.of("setpriv", "--reuid=" + serverUid, "--regid=" + GROUP, "--clear-groups"));
    }
    return builder;
  }

  /// Returns a command with a clean environment, without variables such as `PGHOST` and `LANG`.
  static ProcessBuilder command(String... command) {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().keySet().retainAll(List.of("PATH", "LD_LIBRARY_PATH"));
    builder.environment().put("TZ", "UTC");
    return builder.redirectErrorStream(true);
  }

  /// Runs the command, and returns its output.
  ///
  /// @throws IOException if the command fails. The output is then the exception's message
  String run(ProcessBuilder command) throws IOException, InterruptedException {
    Path log = Files.createTempFile(directory, "output", "");
    Process process = command.redirectOutput(log.toFile()).start();
    try {
      process.getOutputStream().close();
      if (!process.waitFor(TIMEOUT)) {
        throw new IOException(String.join(" ", command.command()) + " timed out");
      }
      String output =
          new String(Files.readAllBytes(log), UTF_8).replace(directory + "/", "").strip();
      if (process.exitValue() != 0) {
        throw new IOException(output.replaceAll("(?m)^ *\\^$", "").replaceAll("\\s+", " ").strip());
      }
      return output;
    } finally {
      process.destroyForcibly();
      Files.delete(log);
    }
  }
}
