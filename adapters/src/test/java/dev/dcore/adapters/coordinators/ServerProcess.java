package dev.dcore.adapters.coordinators;

import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The process of an external coordinator's server, which tests kill, freeze and restart.
public class ServerProcess {
  private final List<String> command;
  private final Path log;
  private Process process;

  /// Does not start the process.
  ///
  /// @param log the file to which all of the server's output is appended
  public ServerProcess(List<String> command, Path log) {
    this.command = List.copyOf(command);
    this.log = log;
  }

  public final void start() throws IOException {
    process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
    // If only some of a suite's servers start, the suite has no handle with which to stop them.
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
  }

  /// The last lines of the server's log, for use in failure messages.
  public final String lastWords() throws IOException {
    List<String> lines = Files.readAllLines(log, StandardCharsets.ISO_8859_1);
    return String.join("\n", lines.subList(Math.max(0, lines.size() - 10), lines.size()));
  }

  public final void kill() throws InterruptedException {
    process.destroyForcibly();
    assertTrue(process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS), "a killed process ends");
  }

  /// Suspends the process until [#resume] is called.
  public final void freeze() throws IOException, InterruptedException {
    signal("STOP");
  }

  public final void resume() throws IOException, InterruptedException {
    signal("CONT");
  }

  private void signal(String name) throws IOException, InterruptedException {
    Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start();
    assertEquals(0, kill.waitFor(), "the process takes signals");
  }
}
