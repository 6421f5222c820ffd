package dev.dcore.bench.kv;

import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.util.List;

/// The three servers of one kind of store: how they are started and asked. [KvSystem] runs them.
interface KvServers {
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

  /// What runs, with its version and with the settings that matter; of the store and of its client.
  String version() throws TestbedFailed;

  /// How [#syncs] are counted, in words.
  String syncsCountedBy();

  /// Starts one, also after it was killed.
  List<String> command(int node) throws TestbedFailed;

  Role role(int node, Child server) throws TestbedFailed, InterruptedException;

  /// How often it has synced a file since some moment, which is no later than the first time that
  /// this is asked.
  long syncs(int node, Child server) throws TestbedFailed, InterruptedException;

  /// What [KvKind#client] needs to know to reach these.
  List<String> known(List<Integer> nodes) throws TestbedFailed;
}
