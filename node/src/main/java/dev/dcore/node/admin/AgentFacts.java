package dev.dcore.node.admin;

import dev.dcore.io.persistence.PrivateFiles;
import dev.dcore.io.platform.Platform;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Node;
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

/// Identifies a running agent, in the file `agent.json` of its data directory. Written when the
/// agent listens, deleted when it ends in order; an agent that was killed leaves it. So others
/// recognise the process by its pid and start time, since a pid alone is used again.
///
/// @param address HOST:PORT where members reach it
/// @param admin HOST:PORT of its admin API
/// @param startedAt of the process, as the operating system says
public record AgentFacts(
    String name, String cluster, String address, String admin, long pid, Instant startedAt)
    implements JsonMap {
  public static final String FILE = "agent.json";

  /// @param admin where its admin API listens
  public static AgentFacts ofThisProcess(Node node, InetSocketAddress admin) {
    return new AgentFacts(
        node.name(),
        node.cluster().label(),
        node.address().toString(),
        new Address(admin.getAddress().getHostAddress(), admin.getPort()).toString(),
        ownPid(),
        Platform.current().startedAt());
  }

  /// A simulated process has the pid 0, which no real one has.
  static long ownPid() {
    return Platform.current().process().map(ProcessHandle::pid).orElse(0L);
  }

  /// @return empty when there is none
  /// @throws IOException when it cannot be read as one, or the directory is another user's
  public static Optional<AgentFacts> read(Path directory) throws IOException {
    JsonObject json = readJson(directory);
    return json == null ? Optional.empty() : Optional.of(parse(json, directory));
  }

  /// @return null when there is no file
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

  /// Replaces the file in one step, so that no reader gets half of it.
  public void write(Path directory) throws IOException {
    byte[] line = JsonObject.line(AgentProof.withKey(this));
    PrivateFiles.replace(directory.resolve(FILE), new String(line, StandardCharsets.UTF_8));
  }

  @Override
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
