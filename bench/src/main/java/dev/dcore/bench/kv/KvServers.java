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

/// The servers of one kind of store or queue: how they are started and asked. [KvSystem] runs them.
interface KvServers {
  Duration ANSWER_MAX = Duration.ofSeconds(5);

  /// The role that a server says it has.
  enum Role {
    LEADER,
    FOLLOWER,
    /// It has no leader yet.
    NONE;

    static Role of(boolean leads) {
      return leads ? LEADER : FOLLOWER;
    }
  }

  default int count() {
    return KvSystem.NODES;
  }

  /// What runs, with its version and with the settings that matter; of the store and of its client.
  String version() throws TestbedFailed;

  /// How [#syncs] are counted, in words.
  default String syncsCountedBy() {
    return "nothing";
  }

  /// Starts one, also after it was killed.
  List<String> command(int node) throws TestbedFailed;

  Role role(int node, Child server) throws TestbedFailed, InterruptedException;

  /// How often it has synced a file since some moment, which is no later than the first time that
  /// this is asked.
  default long syncs(int node, Child server) throws TestbedFailed, InterruptedException {
    throw new TestbedFailed("the syncs of " + version() + " are not counted");
  }

  /// Tells a server that polls whether another system has the turn, and needs the processors.
  default void rest(Child server, boolean resting) throws TestbedFailed, InterruptedException {}

  /// Deletes what the killed servers left outside their place.
  default void cleanUp() {}

  /// What [KvKind#client] needs to know to reach these.
  List<String> known(List<Integer> nodes) throws TestbedFailed;

  /// The path of a program whose Debian package has the same name.
  static String program(String name) throws TestbedFailed {
    String missing = "the command `" + name + "` is missing: install the package " + name;
    return Machine.find(name).orElseThrow(() -> new TestbedFailed(missing));
  }

  /// What such a program answers to `-v`.
  static String versionOf(String name) throws TestbedFailed {
    return Child.run(ANSWER_MAX, List.of(program(name), "-v")).out().strip();
  }

  /// What a server answers over HTTP.
  static String page(String server, String url) throws TestbedFailed {
    try {
      URLConnection connection = URI.create(url).toURL().openConnection();
      connection.setConnectTimeout((int) ANSWER_MAX.toMillis());
      connection.setReadTimeout((int) ANSWER_MAX.toMillis());
      try (InputStream body = connection.getInputStream()) {
        return new String(body.readAllBytes(), StandardCharsets.UTF_8);
      }
    } catch (IOException e) {
      throw new TestbedFailed(server + " does not answer: " + e, e);
    }
  }
}
