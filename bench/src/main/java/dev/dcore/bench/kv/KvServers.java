package dev.dcore.bench.kv;

import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.Machine;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/// Describes how to start and query the servers of one kind of store or queue. [KvSystem] runs
/// them.
interface KvServers {
  Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

  /// The role that a server reports.
  enum Role {
    LEADER,
    FOLLOWER,
    /// The server knows no leader yet.
    NONE;

    static Role of(boolean leads) {
      return leads ? LEADER : FOLLOWER;
    }
  }

  /// The names, versions and relevant settings of the store and its client.
  String version() throws TestbedFailed;

  /// Returns the command that starts or restarts a server.
  List<String> command(int node) throws TestbedFailed;

  Role role(int node, Child server) throws TestbedFailed, InterruptedException;

  /// Tells a server that polls in a busy loop to stop using the CPU while another system is
  /// measured. If `idle` is false, tells it to resume.
  default void setIdle(Child server, boolean idle) throws TestbedFailed, InterruptedException {}

  /// Deletes what the killed servers left outside their data directories.
  default void cleanUp() {}

  /// Returns the details that [KvKind#client] needs to connect to the given servers.
  List<String> connectionDetails(List<Integer> nodes) throws TestbedFailed;

  /// Returns the path of an installed program. If it is missing, the error suggests installing the
  /// Debian package of the same name.
  static String program(String name) throws TestbedFailed {
    String missing = "the command `" + name + "` is missing: install the package " + name;
    return Machine.find(name).orElseThrow(() -> new TestbedFailed(missing));
  }

  /// Returns the program's output for `-v`.
  static String versionOf(String name) throws TestbedFailed {
    return Child.run(REQUEST_TIMEOUT, List.of(program(name), "-v")).out().strip();
  }

  /// Returns the body of an HTTP GET.
  static String httpGet(String server, String url) throws TestbedFailed {
    try {
      URLConnection connection = URI.create(url).toURL().openConnection();
      connection.setConnectTimeout((int) REQUEST_TIMEOUT.toMillis());
      connection.setReadTimeout((int) REQUEST_TIMEOUT.toMillis());
      try (InputStream body = connection.getInputStream()) {
        return new String(body.readAllBytes(), StandardCharsets.UTF_8);
      }
    } catch (IOException e) {
      throw new TestbedFailed(server + " does not answer: " + e, e);
    }
  }
}
