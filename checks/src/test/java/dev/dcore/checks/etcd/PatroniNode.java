package dev.dcore.checks.etcd;

import static dev.dcore.kernel.testing.Patience.PATIENCE;

import dev.dcore.kernel.testing.Programs;
import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.OnExit;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One real Patroni with its PostgreSQL, on loopback. Only [#query] is thread-safe.
final class PatroniNode implements AutoCloseable {
  /// The TTL of the primary's lease, which is the minimum that Patroni allows.
  static final Duration TTL = Duration.ofSeconds(20);

  /// PostgreSQL refuses to run as root.
  private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

  private final String name;
  private final Path home;
  private final Path configuration;
  private final Path programs;
  private final int port;
  private final OnExit onExit = new OnExit(this::crash);
  private @Nullable Child patroni;

  /// @param directory a directory that other users can enter
  /// @param endpoints the store's endpoints. Given one, the node uses only that endpoint; given
  ///   several, it discovers the store's members.
  PatroniNode(Path directory, String name, List<String> endpoints)
      throws IOException, TestbedFailed {
    List<Integer> ports = ThisHost.freePorts(2);
    this.name = name;
    this.home = Files.createDirectory(directory.resolve(name));
    this.port = ports.getFirst();
    // Debian keeps the server's programs off the PATH.
    this.programs = Path.of(Child.run(PATIENCE, List.of("pg_config", "--bindir")).out().strip());
    this.configuration =
        Files.writeString(home.resolve("patroni.yml"), yaml(ports.getLast(), endpoints));
    if (IS_ROOT) {
      Child.run(PATIENCE, List.of("chown", "-R", "postgres:", home.toString()));
    }
  }

  private String yaml(int apiPort, List<String> endpoints) {
    return """
      scope: test
      name: %s
      restapi: {listen: '127.0.0.1:%d', connect_address: '127.0.0.1:%<d'}
      etcd3: {hosts: '%s', use_proxies: %b}
      bootstrap:
        dcs:
          ttl: %d
          loop_wait: 2
          retry_timeout: 8
          postgresql: {use_pg_rewind: true}
        initdb: [no-sync, {auth: trust}]
      postgresql:
        listen: '127.0.0.1:%d'
        connect_address: '127.0.0.1:%<d'
        bin_dir: '%s'
        data_dir: '%s/data'
        pgpass: '%<s/pgpass'
        parameters: {unix_socket_directories: '', shared_buffers: 16MB}
        authentication:
          superuser: {username: postgres}
          replication: {username: replicator}
      watchdog: {mode: 'off'}
      """
        .formatted(
            name,
            apiPort,
            String.join(",", endpoints),
            endpoints.size() == 1,
            TTL.toSeconds(),
            port,
            programs,
            home);
  }

  String name() {
    return name;
  }

  void start() throws TestbedFailed {
    List<String> command = new ArrayList<>(List.of("env", "--chdir=" + home));
    if (IS_ROOT) {
      command.addAll(List.of("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"));
    }
    command.addAll(List.of(Programs.path("patroni").toString(), configuration.toString()));
    patroni = Child.start(name, command, home.resolveSibling(name + ".out"));
  }

  /// Runs `patronictl` with this node's configuration.
  String control(String... arguments) throws TestbedFailed {
    List<String> command = new ArrayList<>(List.of("patronictl", "-c", configuration.toString()));
    command.addAll(List.of(arguments));
    return Child.run(PATIENCE, command).out();
  }

  /// The result of a statement; empty if the server refuses it or is down.
  Optional<String> query(String sql) {
    String server = "host=127.0.0.1 user=postgres connect_timeout=2 port=" + port;
    try {
      List<String> psql = List.of(programs.resolve("psql").toString(), "-XqAtc", sql, server);
      return Optional.of(Child.run(PATIENCE, psql).out().strip());
    } catch (TestbedFailed _) {
      return Optional.empty();
    }
  }

  /// Kills Patroni and PostgreSQL, as a power failure would.
  void crash() {
    if (patroni == null) {
      return;
    }
    List<ProcessHandle> started =
        ProcessHandle.of(patroni.pid()).stream().flatMap(ProcessHandle::descendants).toList();
    patroni.close();
    patroni = null;
    Stream.concat(started.stream(), postgres().stream()).forEach(ProcessHandle::destroyForcibly);
  }

  /// PostgreSQL's processes, which run detached from Patroni.
  private List<ProcessHandle> postgres() {
    Path data = home.resolve("data");
    try (Stream<String> lines = Files.lines(data.resolve("postmaster.pid"))) {
      return lines
          .limit(1)
          .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
          // The file may be stale, and its PID reused by another process.
          .filter(server -> server.info().commandLine().orElse("").contains(data.toString()))
          .flatMap(server -> Stream.concat(Stream.of(server), server.descendants()))
          .toList();
    } catch (IOException _) {
      return List.of();
    }
  }

  @Override
  public void close() {
    onExit.close();
  }
}
