package dev.dcore.bench.coordination;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.core.HazelcastInstance;
import dev.dcore.bench.kv.HazelcastServer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;

/// Hazelcast's `FencedLock`, in its default CP group.
final class HazelcastLocks {
  private HazelcastLocks() {}

  /// A client that talks only to the group's leader. Otherwise it would send most requests to a
  /// member that has to forward them.
  ///
  /// @param known the leader, then all servers
  static Locks client(List<String> known) {
    ClientConfig config = new ClientConfig();
    config.setClusterName(HazelcastServer.CLUSTER);
    config.getMetricsConfig().setEnabled(false);
    config.getNetworkConfig().getAutoDetectionConfig().setEnabled(false);
    config.getNetworkConfig().setSmartRouting(false).addAddress(known.getFirst());
    return of(HazelcastClient.newHazelcastClient(config));
  }

  /// A member that holds no data and has no vote.
  static Locks member(List<String> known) {
    return of(HazelcastServer.liteMember(known.subList(1, known.size())));
  }

  /// Looking a lock up is a request of its own, so it is done once.
  private static Locks of(HazelcastInstance instance) {
    Map<String, Lock> locks = new ConcurrentHashMap<>();
    return Locks.of(name -> locks.computeIfAbsent(name, instance.getCPSubsystem()::getLock));
  }
}
