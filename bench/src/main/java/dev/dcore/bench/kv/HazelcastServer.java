package dev.dcore.bench.kv;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.cp.CPGroupId;
import com.hazelcast.cp.internal.RaftService;
import com.hazelcast.cp.internal.raft.impl.RaftNode;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import dev.dcore.testbed.process.Child;
import java.util.List;

/// The main class of one member of Hazelcast's CP subsystem. In the open-source edition, the
/// subsystem keeps nothing on disk. The member communicates only over loopback.
public final class HazelcastServer {
  public static final String CLUSTER = "dcore-bench";

  /// Hazelcast's session timeout. It equals our store's session timeout, so that the comparison is
  /// fair.
  private static final int SESSION_SECONDS = 10;

  private static final int HEARTBEAT_SECONDS = 2;

  private HazelcastServer() {}

  /// @param arguments this server's index, followed by the addresses of all servers
  public static void main(String[] arguments) {
    List<String> servers = List.of(arguments).subList(1, arguments.length);
    String ownAddress = servers.get(Integer.parseInt(arguments[0]));
    int port = Integer.parseInt(ownAddress.substring(ownAddress.indexOf(':') + 1));
    HazelcastInstance member = Hazelcast.newHazelcastInstance(config(servers, port));
    CPGroupId group = member.getCPSubsystem().getLock("first").getGroupId();
    // Answer each request from the parent process with whether this member is the leader.
    Child.serve(_ -> String.valueOf(leads(member, group)));
  }

  /// Joins the servers as a lite member, which holds no data. It listens on an ephemeral port.
  public static HazelcastInstance liteMember(List<String> servers) {
    return Hazelcast.newHazelcastInstance(config(servers, 0).setLiteMember(true));
  }

  private static Config config(List<String> servers, int port) {
    Config config = new Config().setClusterName(CLUSTER);
    config.setProperty("hazelcast.phone.home.enabled", "false");
    config.setProperty("hazelcast.socket.bind.any", "false");
    config.setProperty("hazelcast.local.localAddress", KvPlace.HOST);
    config.setProperty("hazelcast.wait.seconds.before.join", "0");
    // Clients connect only to the leader, so leadership must not move.
    config.setProperty("hazelcast.raft.leadership.rebalance.period", "86400");
    config.getMetricsConfig().setEnabled(false);
    config.getNetworkConfig().setPort(port).setPortAutoIncrement(false);
    config.getNetworkConfig().getInterfaces().setEnabled(true).addInterface(KvPlace.HOST);
    JoinConfig join = config.getNetworkConfig().getJoin();
    join.getAutoDetectionConfig().setEnabled(false);
    join.getMulticastConfig().setEnabled(false);
    join.getTcpIpConfig().setEnabled(true).setMembers(servers);
    config
        .getCPSubsystemConfig()
        .setCPMemberCount(servers.size())
        .setSessionHeartbeatIntervalSeconds(HEARTBEAT_SECONDS)
        .setSessionTimeToLiveSeconds(SESSION_SECONDS);
    return config;
  }

  /// Whether the member leads the group. It uses Hazelcast's internals, because the public API does
  /// not expose the leader.
  private static boolean leads(HazelcastInstance member, CPGroupId group) {
    RaftService raft =
        ((HazelcastInstanceProxy) member)
            .getOriginal()
            .node
            .getNodeEngine()
            .getService(RaftService.SERVICE_NAME);
    RaftNode node = raft.getRaftNode(group);
    return node != null && node.getLocalMember().equals(node.getLeader());
  }
}
