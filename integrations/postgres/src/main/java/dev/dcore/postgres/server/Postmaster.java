package dev.dcore.postgres.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The main process of a real PostgreSQL server. It exits with all its children when its standard
/// input is closed, so it cannot outlive the JVM.
final class Postmaster {
  static final String LIBRARY = "lockstep.so";

  /// The line that [#LIBRARY] prints when it is loaded. Startup checks for this line, because the
  /// dynamic linker only warns if preloading fails.
  private static final String PRELOADED = "lock step";

  private static final String READY = "ready to accept connections";
  private static final Pattern ERROR_LINE = Pattern.compile("(?:FATAL|PANIC|error): +(.*)");

  private final Process process;

  /// Completes with true when the server accepts connections, and with false if it exits or times
  /// out first.
  private final CompletableFuture<Boolean> ready = new CompletableFuture<>();

  private volatile boolean preloaded;
  private volatile String lastError = "the server has exited";

  private Postmaster(Process process) {
    this.process = process;
  }

  /// Starts a server, and waits until it accepts connections.
  ///
  /// @param gated whether each backend runs only when the simulation lets it; see [Backend]
  static Postmaster start(
      Programs programs,
      Workspace workspace,
      Path data,
      Map<String, String> settings,
      Instant now,
      boolean gated)
      throws IOException, InterruptedException {
    ProcessBuilder command =
        workspace.asServer(
            data,
            "env",
            "LD_PRELOAD=../" + LIBRARY,
            programs.path("postgres"),
            "-D",
            // A superuser can read this path, so it must be the same in every run.
            "/proc/self/cwd");
    settings.forEach((name, value) -> command.command().add("--" + name + "=" + value));
    command
        .environment()
        .put("DCORE_TIME", Long.toString(ChronoUnit.MICROS.between(Instant.EPOCH, now)));
    if (gated) {
      command.environment().put("DCORE_GATE", "1");
    }
    Postmaster server = new Postmaster(command.start());
    Thread.ofPlatform().daemon().name("dcore-postgres-log").start(server::readLog);
    if (!server
        .ready
        .completeOnTimeout(false, Workspace.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        .join()) {
      server.crash();
      throw new IOException(server.lastError);
    } else if (!server.preloaded) {
      server.shutDown();
      throw new IOException(
          "the server cannot load a library from the temporary directory:"
              + " set java.io.tmpdir to one that is not mounted with noexec");
    }
    return server;
  }

  private void readLog() {
    try (BufferedReader log = process.inputReader(UTF_8)) {
      for (String line = log.readLine(); line != null; line = log.readLine()) {
        Matcher failure = ERROR_LINE.matcher(line);
        if (failure.find()) {
          lastError = failure.group(1);
        } else if (line.equals(PRELOADED)) {
          preloaded = true;
        } else if (line.contains(READY)) {
          ready.complete(true);
        }
      }
    } catch (IOException _) {
      // The server has been killed.
    }
    ready.complete(false);
  }

  /// Shuts the server down cleanly, with a checkpoint, so that the next start needs no recovery.
  void shutDown() throws InterruptedException {
    process.toHandle().destroy();
    awaitExit();
  }

  /// Simulates a crash with PostgreSQL's immediate shutdown, which writes nothing more.
  void crash() throws IOException, InterruptedException {
    process.getOutputStream().close();
    awaitExit();
  }

  private void awaitExit() throws InterruptedException {
    if (!process.waitFor(Workspace.TIMEOUT)) {
      process.destroyForcibly();
    }
  }
}
