package dev.dcore.node.admin;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Node;
import dev.dcore.node.internal.base.json.JsonLine;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Identifies a running agent. The agent writes these facts to `agent.json` in its data directory
/// once it is listening, and deletes the file on a graceful shutdown. A killed agent leaves the
/// file behind. Because PIDs are reused, readers identify the process by both its PID and its start
/// time.
///
/// @param address the `HOST:PORT` at which members reach the agent
/// @param admin the `HOST:PORT` of its admin API
/// @param startedAt the start time of the process, according to the operating system
@Api
public record AgentFacts(
    String name, String cluster, String address, String admin, long pid, Instant startedAt) {
  /// The name of the file in the agent's data directory.
  public static final String FILE = "agent.json";

  /// Returns the facts of a node in this process.
  ///
  /// @param admin the address that its admin API listens on
  /// @hidden
  @Internal
  public static AgentFacts ofThisProcess(Node node, InetSocketAddress admin) {
    return new AgentFacts(
        node.name(),
        node.cluster().label(),
        node.address().toString(),
        new Address(admin.getAddress().getHostAddress(), admin.getPort()).toString(),
        ownPid(),
        Platform.current().startedAt());
  }

  /// Returns this process's PID, or 0 in a simulated process. No real process has PID 0.
  static long ownPid() {
    return Platform.current().process().map(ProcessHandle::pid).orElse(0L);
  }

  /// Reads the facts from a data directory.
  ///
  /// @return empty if the file does not exist
  /// @throws IOException if the file is unreadable or malformed, or the directory belongs to
  ///   another user
  public static Optional<AgentFacts> read(Path directory) throws IOException {
    JsonObject json = readJson(directory);
    return json == null ? Optional.empty() : Optional.of(parse(json, directory));
  }

  /// Reads the directory's `agent.json`.
  ///
  /// @return its contents, or null if the file does not exist
  static @Nullable JsonObject readJson(Path directory) throws IOException {
    PrivateFiles.requireOwn(directory);
    try {
      return JsonObject.parse(Files.readString(directory.resolve(FILE)));
    } catch (NoSuchFileException _) {
      return null;
    }
  }

  static AgentFacts parse(JsonObject json, Path directory) throws IOException {
    try {
      return new AgentFacts(
          json.exact("name"),
          json.exact("cluster"),
          json.exact("address"),
          json.exact("admin"),
          json.number("pid"),
          Instant.parse(json.exact("startedAt")));
    } catch (DateTimeException e) {
      throw new IOException(directory.resolve(FILE) + " is damaged", e);
    }
  }

  /// Replaces the file atomically, so that readers never see a partial file.
  ///
  /// @hidden
  @Internal
  public void write(Path directory) throws IOException {
    byte[] line = JsonLine.of(AgentProof.withKey(this));
    PrivateFiles.replace(directory.resolve(FILE), new String(line, StandardCharsets.UTF_8));
  }

  /// Returns the facts as they are written to `agent.json`.
  public JsonObject json() {
    return new JsonObject()
        .with("name", name)
        .with("cluster", cluster)
        .with("address", address)
        .with("admin", admin)
        .with("pid", pid)
        .with("startedAt", startedAt.toString());
  }
}
