package dev.dcore.cli.cluster;

import dev.dcore.adapters.etcd.EtcdServer;
import dev.dcore.adapters.zookeeper.ZooKeeperServer;
import dev.dcore.cli.agents.AgentProcess;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The etcd or ZooKeeper server that `dcore up` starts as the cluster's coordinator when
/// `--endpoints` is not given. It is not replicated, so the cluster has no coordinator while it is
/// down.
///
/// The server keeps its files in the subdirectory `etcd` or `zookeeper` of the data directory.
/// There, `server.json` records its port and process:
///
/// ```json
/// {"port": 22379, "pid": 4711, "startedAt": "2026-01-01T12:00:00Z"}
/// ```
final class LocalServer {
  private static final String FILE = "server.json";
  private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(5);

  private final String system;
  private final Path directory;

  /// @param system `etcd` or `zookeeper`
  LocalServer(String system, Path dataDirectory) {
    this.system = system;
    this.directory = dataDirectory.resolve(system).toAbsolutePath().normalize();
  }

  private boolean exists() {
    return Files.exists(directory.resolve(FILE));
  }

  /// Returns the agent options that point to this server; empty if it was never started.
  List<String> options() throws CommandFailed {
    try {
      return exists()
          ? List.of("--endpoints", FreePorts.HOST + ":" + read().number("port"))
          : List.of();
    } catch (IOException e) {
      throw new CommandFailed(
          directory.resolve(FILE) + " cannot be read: " + e.getMessage() + "; delete it", e);
    }
  }

  /// Starts the server unless it is running.
  void start() throws CommandFailed, InterruptedException {
    try {
      JsonObject previousRecord = exists() ? read() : null;
      int port =
          previousRecord == null
              ? FreePorts.find(1, Set.of()).getFirst()
              : (int) previousRecord.number("port");
      if (findRunningProcess(previousRecord) == null) {
        PrivateFiles.createDirectories(directory);
        start(port);
      }
    } catch (IOException e) {
      throw new CommandFailed(system + " cannot be started: " + e.getMessage(), e);
    }
  }

  private void start(int port) throws IOException, CommandFailed, InterruptedException {
    List<String> command = new ArrayList<>(Programs.HERE.detachPrefix());
    command.addAll(command(port));
    Path log = directory.resolve("server.log");
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(log.toFile()))
            .start();
    AgentProcess started = AgentProcess.of(process.toHandle());
    JsonObject json =
        new JsonObject()
            .with("port", port)
            .with("pid", started.pid())
            .with("startedAt", started.startedAt().toString());
    PrivateFiles.replace(directory.resolve(FILE), Output.prettyJson(json) + "\n");
    if (!awaitReady(port)) {
      boolean ended = !process.isAlive();
      process.destroyForcibly();
      throw new CommandFailed(
          system + (ended ? " exited" : " does not answer") + " after its start; see " + log);
    }
  }

  private List<String> command(int port) throws CommandFailed, IOException {
    if (system.equals("etcd")) {
      if (!Programs.HERE.has("etcd")) {
        throw notInstalledError("etcd-server");
      }
      return new EtcdServer(directory.resolve("data"), port).command();
    }
    if (!ZooKeeperServer.isInstalled()) {
      throw notInstalledError("zookeeper");
    }
    ZooKeeperServer server = new ZooKeeperServer(port, directory);
    server.configure();
    return server.command(AgentLauncher.java());
  }

  private CommandFailed notInstalledError(String packageName) {
    return new CommandFailed(
        system
            + " is not installed on this machine: install the package "
            + packageName
            + ", or name servers with --endpoints");
  }

  private boolean awaitReady(int port) throws InterruptedException {
    if (system.equals("zookeeper")) {
      return new ZooKeeperServer(port, directory).awaitReady(READY_TIMEOUT);
    }
    try {
      new EtcdServer(directory.resolve("data"), port).awaitReady(READY_TIMEOUT);
      return true;
    } catch (KvStoreFailed _) {
      return false;
    }
  }

  /// Stops the server if it is running.
  void stop() throws InterruptedException {
    try {
      AgentProcess process = exists() ? findRunningProcess(read()) : null;
      if (process == null) {
        return;
      }
      process.terminate(directory);
      long end = System.nanoTime() + EXIT_TIMEOUT.toNanos();
      while (process.runsIn(directory)) {
        if (System.nanoTime() > end) {
          process.kill(directory);
          return;
        }
        Thread.sleep(20);
      }
    } catch (IOException _) {
      // If `server.json` is unreadable, the process ID is unknown, so the server cannot be stopped.
    }
  }

  private JsonObject read() throws IOException {
    return JsonObject.parse(Files.readString(directory.resolve(FILE)));
  }

  private @Nullable AgentProcess findRunningProcess(@Nullable JsonObject recorded)
      throws IOException {
    if (recorded == null) {
      return null;
    }
    AgentProcess process =
        new AgentProcess(recorded.number("pid"), Instant.parse(recorded.text("startedAt")));
    return process.runsIn(directory) ? process : null;
  }
}
