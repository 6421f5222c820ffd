package dev.dcore.checks.postgres;

import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.OnExit;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/// Runs an empty PostgreSQL server from Debian's package, on loopback and on the real clock. Tests
/// compare the simulator's PostgreSQL with this server, so this class deliberately shares no code
/// with the simulator's.
public final class OrdinaryPostgres implements AutoCloseable {
  private static final Path RELEASES = Path.of("/usr/lib/postgresql");
  private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(2);

  /// Whether this JVM runs as root. PostgreSQL refuses to run as root, so it then runs as `nobody`.
  private static final boolean ROOT = "root".equals(System.getProperty("user.name"));

  private final String password = UUID.randomUUID().toString();
  private final Path programs;
  private final Path directory;
  private final int port;
  private final OnExit onExit;

  private OrdinaryPostgres(int port) throws IOException {
    this.programs = findPrograms();
    this.directory = Files.createTempDirectory("ordinary-postgres");
    this.port = port;
    this.onExit = new OnExit(this::remove);
  }

  private static Path findPrograms() throws IOException {
    String chosen = System.getenv("DCORE_POSTGRES_BIN");
    if (chosen != null) {
      return Path.of(chosen);
    }
    try (Stream<Path> releases = Files.list(RELEASES)) {
      return releases.max(Comparator.naturalOrder()).orElseThrow().resolve("bin");
    }
  }

  /// Starts a server, and waits until it accepts connections.
  public static OrdinaryPostgres start(int port) throws IOException, TestbedFailed {
    OrdinaryPostgres server = new OrdinaryPostgres(port);
    Path secret = Files.writeString(server.directory.resolve("password"), server.password);
    if (ROOT) {
      Child.run(COMMAND_TIMEOUT, List.of("chown", "-R", "nobody", server.directory.toString()));
    }
    server.run("initdb", "--no-sync", "--no-locale", "-Utest", "-Apassword", "--pwfile=" + secret);
    String log = server.directory.resolve("log").toString();
    server.run("pg_ctl", "start", "-l", log, "-o", "-F -k '' -h 127.0.0.1 -p " + port);
    return server;
  }

  /// Restarts the server, with the shutdown mode `fast` or `immediate`.
  public void restart(String mode) throws TestbedFailed {
    run("pg_ctl", "restart", "--mode=" + mode, "-l", directory.resolve("log").toString());
  }

  public String jdbcUrl() {
    return "jdbc:" + url();
  }

  /// Runs statements with `psql`, and returns their rows, one per line.
  public String sql(String text) throws TestbedFailed {
    String psql = programs.resolve("psql").toString();
    return Child.run(COMMAND_TIMEOUT, List.of(psql, "-XAtq", "-c", text, url())).out().strip();
  }

  private String url() {
    return "postgresql://127.0.0.1:" + port + "/postgres?user=test&password=" + password;
  }

  /// Stops the server, and deletes its data.
  @Override
  public void close() {
    onExit.close();
  }

  private void remove() {
    try {
      if (Files.exists(directory.resolve("data/postmaster.pid"))) {
        run("pg_ctl", "stop", "--mode=immediate");
      }
      Child.run(COMMAND_TIMEOUT, List.of("rm", "-r", directory.toString()));
    } catch (TestbedFailed e) {
      throw new IllegalStateException(e);
    }
  }

  private void run(String program, String... arguments) throws TestbedFailed {
    List<String> command = new ArrayList<>();
    if (ROOT) {
      command.addAll(List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"));
    }
    command.add(programs.resolve(program).toString());
    command.add("--pgdata=" + directory.resolve("data"));
    command.addAll(List.of(arguments));
    Child.run(COMMAND_TIMEOUT, command);
  }
}
