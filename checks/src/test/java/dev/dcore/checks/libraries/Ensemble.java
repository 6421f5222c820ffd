package dev.dcore.checks.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.sim.program.Simulated;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/// Three ZooKeeper servers, and two clients that record a history of one register.
public final class Ensemble {
  private static final List<String> SERVERS = List.of("zk1", "zk2", "zk3");
  private static final String KEY = "/register";

  private static final String CONFIGURATION =
      """
      tickTime=500
      initLimit=10
      syncLimit=5
      dataDir=/var/lib/zookeeper
      clientPort=2181
      admin.enableServer=false
      server.1=zk1:2888:3888
      server.2=zk2:2888:3888
      server.3=zk3:2888:3888
      """;

  private Ensemble() {}

  /// @param syncs false for servers that never sync their logs
  private static void start(boolean syncs) {
    for (String name : SERVERS) {
      Simulated.machine(name)
          .write("/etc/zoo.cfg", CONFIGURATION)
          .write("/var/lib/zookeeper/myid", name.substring(2))
          .property("zookeeper.forceSync", syncs ? "yes" : "no")
          .property("zookeeper.jmx.log4j.disable", "true")
          .start(QuorumPeerMain.class, "/etc/zoo.cfg");
    }
  }

  private static RegisterHistory startClients() {
    RegisterHistory history = new RegisterHistory();
    Simulated.share("history", history);
    Simulated.machine("client1").start(Client.class, "1");
    Simulated.machine("client2").start(Client.class, "2");
    return history;
  }

  private static void awaitProgress(RegisterHistory history) throws InterruptedException {
    long enough = history.completed() + 10;
    for (int second = 0; history.completed() < enough; second++) {
      if (second == 120) {
        throw new AssertionError("the clients make no progress");
      }
      Thread.sleep(1_000);
    }
  }

  /// A new server does not sync its first snapshot, so faults start only after the OS writeback.
  static void underFaults(boolean syncs) throws InterruptedException {
    Simulated.heal();
    start(syncs);
    Thread.sleep(Duration.ofSeconds(35));
    RegisterHistory history = startClients();
    awaitProgress(history);
    Simulated.faults(Duration.ofSeconds(20));
    Thread.sleep(Duration.ofSeconds(22));
    Simulated.heal();
    awaitProgress(history);
    history.requireLinearizable();
  }

  /// Writes and reads values. A read is linearizable only after a write in the same session.
  static final class Client {
    @SuppressWarnings("try")
    public static void main(String[] arguments) throws Exception {
      RegisterHistory history = Simulated.shared("history", RegisterHistory.class);
      int client = Integer.parseInt(arguments[0]);
      while (true) {
        try (ZooKeeper store = new ZooKeeper("zk1:2181,zk2:2181,zk3:2181", 4_000, _ -> {})) {
          work(store, history, client);
        } catch (KeeperException _) {
          Thread.sleep(500); // The next session starts afresh.
        }
      }
    }

    private static void work(ZooKeeper store, RegisterHistory history, int client)
        throws KeeperException, InterruptedException {
      for (String path : List.of(KEY, "/fence")) {
        if (store.exists(path, false) == null) {
          String _ =
              store.create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
      }
      while (true) {
        boolean reads = ThreadLocalRandom.current().nextBoolean();
        String value = reads ? "" : client + "@" + Simulated.nanos();
        int operation = reads ? history.get(client) : history.put(client, value);
        Stat _ = store.setData(reads ? "/fence" : KEY, value.getBytes(UTF_8), -1);
        if (reads) {
          byte[] found = store.getData(KEY, false, null);
          history.found(operation, found.length == 0 ? null : new String(found, UTF_8));
        } else {
          history.done(operation);
        }
        Thread.sleep(300);
      }
    }
  }
}
