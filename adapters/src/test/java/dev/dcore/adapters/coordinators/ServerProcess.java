package dev.dcore.adapters.coordinators;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/// A server of another coordinator in a process of its own, which tests kill, freeze and start
/// again.
public class ServerProcess {
  /// Neither our agents nor outgoing connections get these ports, so that one is still free when
  /// its server starts, also for the second time.
  private static final int FIRST_PORT = 10_000;

  private static final int PORTS = 10_000;

  /// Test classes run beside each other, and so do the tests of several checkouts.
  private static int lastPort = ThreadLocalRandom.current().nextInt(PORTS);

  /// Time until a server answers, also when all suites start theirs at once on a busy machine.
  public static final Duration START = Duration.ofMinutes(2);

  private final List<String> command;
  private final Path log;
  private Process process;

  /// Does not start it.
  ///
  /// @param log the file to which all that it prints is appended
  public ServerProcess(List<String> command, Path log) {
    this.command = List.copyOf(command);
    this.log = log;
  }

  /// Free ports of loopback, which no other call gets.
  public static synchronized List<Integer> ports(int count) {
    List<Integer> ports = new ArrayList<>();
    while (ports.size() < count) {
      lastPort = (lastPort + 1) % PORTS;
      int port = FIRST_PORT + lastPort;
      try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        ports.add(port);
      } catch (IOException _) {
        // Another program has it.
      }
    }
    return ports;
  }

  public final void start() throws IOException {
    process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
    // A suite whose servers start only in part has none to stop.
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
  }

  /// The last lines that it has printed, for a failure to show.
  public final String lastWords() throws IOException {
    List<String> lines = Files.readAllLines(log, StandardCharsets.ISO_8859_1);
    return String.join("\n", lines.subList(Math.max(0, lines.size() - 10), lines.size()));
  }

  public final void kill() throws InterruptedException {
    process.destroyForcibly();
    assertTrue(process.waitFor(10, TimeUnit.SECONDS), "a killed process ends");
  }

  /// Stops it in the middle of what it does, until [#resume].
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
