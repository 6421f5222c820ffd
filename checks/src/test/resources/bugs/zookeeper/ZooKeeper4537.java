// issue:   ZOOKEEPER-4537
// release: org.apache.zookeeper:zookeeper:3.8.0 io.dropwizard.metrics:metrics-core:4.1.12.1 org.xerial.snappy:snappy-java:1.1.7.7 org.slf4j:slf4j-api:2.0.17 org.slf4j:slf4j-simple:2.0.17
// fixed:   org.apache.zookeeper:zookeeper:3.8.1 io.dropwizard.metrics:metrics-core:4.1.12.1 org.xerial.snappy:snappy-java:1.1.7.7 org.slf4j:slf4j-api:2.0.17 org.slf4j:slf4j-simple:2.0.17
// options: --faults none
// seed:    29
// fails:   a write takes \d+ s

import dev.dcore.sim.program.Simulated;
import java.time.Duration;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;

/// A healthy ensemble of one server answers each write of its only client promptly.
class ZooKeeper4537 {
  private static final String CONFIGURATION =
      """
      tickTime=3000
      initLimit=10
      syncLimit=5
      dataDir=/var/lib/zookeeper
      clientPort=2181
      admin.enableServer=false
      standaloneEnabled=false
      server.1=zk:2888:3888
      """;

  public static void main(String[] arguments) throws Exception {
    Zoo.machine("zk")
        .write("/etc/zoo.cfg", CONFIGURATION)
        .write("/var/lib/zookeeper/myid", "1")
        .start("org.apache.zookeeper.server.quorum.QuorumPeerMain", "/etc/zoo.cfg");
    Simulated.faults(Duration.ofMinutes(5)); // Until they end, preemptions can be long.
    Thread.sleep(10_000);
    Zoo.machine("client").start(Client.class).awaitExit();
  }

  static class Client {
    public static void main(String[] arguments) throws Exception {
      try (ZooKeeper client = new ZooKeeper(Zoo.SERVER, 60_000, _ -> {})) {
        for (int i = 0; i < 50; i++) {
          long began = Simulated.nanos();
          try {
            client.setData("/", new byte[] {(byte) i}, -1);
          } catch (KeeperException.ConnectionLossException _) {
            // The server may not be ready yet.
          }
          long seconds = Duration.ofNanos(Simulated.nanos() - began).toSeconds();
          assert seconds < 10 : "a write takes " + seconds + " s";
        }
      }
    }
  }
}
