// issue:   CURATOR-525
// release: org.apache.curator:curator-framework:4.3.0 org.apache.zookeeper:zookeeper:3.5.10 org.slf4j:slf4j-api:2.0.17 org.slf4j:slf4j-simple:2.0.17
// fixed:   org.apache.curator:curator-framework:5.0.0 org.apache.zookeeper:zookeeper:3.5.10 org.slf4j:slf4j-api:2.0.17 org.slf4j:slf4j-simple:2.0.17
// options: --faults pause --strength light
// seed:    20
// fails:   but still reports LOST

import dev.dcore.sim.program.Simulated;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryOneTime;

/// A client that is connected again tells its listeners so. Recipes wait for that event.
class Curator525 {
  public static void main(String[] arguments) throws Exception {
    Zoo.startServer();
    Zoo.machine("client").start(Clients.class);
    Zoo.suffer(60);
    Thread.sleep(10_000);
  }

  static class Clients {
    public static void main(String[] arguments) {
      for (int i = 0; i < 4; i++) {
        Thread.ofPlatform().start(Clients::watch);
      }
    }

    static void watch() {
      AtomicReference<ConnectionState> told = new AtomicReference<>();
      try (CuratorFramework client =
          CuratorFrameworkFactory.newClient(Zoo.SERVER, 3_000, 3_000, new RetryOneTime(500))) {
        client.getConnectionStateListenable().addListener((_, state) -> told.set(state));
        client.start();
        for (int stale = 0; stale < 8; Thread.sleep(500)) {
          boolean connected = client.getZookeeperClient().isConnected();
          stale = connected && told.get() == ConnectionState.LOST ? stale + 1 : 0;
        }
        throw new AssertionError("a client has been connected for 4 s, but still reports LOST");
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
