// issue:   ZOOKEEPER-2332
// release: org.apache.zookeeper:zookeeper:3.9.2 io.dropwizard.metrics:metrics-core:4.1.12.1 org.xerial.snappy:snappy-java:1.1.10.5 org.slf4j:slf4j-api:2.0.17 org.slf4j:slf4j-simple:2.0.17
// fixed:   org.apache.zookeeper:zookeeper:3.9.3 io.dropwizard.metrics:metrics-core:4.1.12.1 org.xerial.snappy:snappy-java:1.1.10.5 org.slf4j:slf4j-api:2.0.17 org.slf4j:slf4j-simple:2.0.17
// options: --faults crash
// seed:    1
// fails:   zk fails repeatedly.*EOFException

import dev.dcore.sim.program.Simulated;
import java.time.Duration;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;

/// A server that is killed must start again, and accept writes.
class ZooKeeper2332 {
  public static void main(String[] arguments) throws Exception {
    // A busy server starts a new log file every few seconds. So does this one.
    Zoo.machine("zk").property("zookeeper.snapCount", "10");
    Zoo.startServer();
    Simulated.faults(Duration.ofSeconds(15));
    while (Simulated.nanos() < Duration.ofSeconds(15).toNanos()) {
      write();
      Thread.sleep(500);
    }
    Simulated.heal();

    Zoo.await("no write succeeds", ZooKeeper2332::write);
  }

  static boolean write() throws Exception {
    try (ZooKeeper client = new ZooKeeper(Zoo.SERVER, 4_000, _ -> {})) {
      client.setData("/", new byte[8], -1);
      return true;
    } catch (KeeperException _) {
      return false;
    }
  }
}
