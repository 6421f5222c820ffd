import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedMachine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/// Starts ZooKeeper's servers and the machines of their clients, in any release.
final class Zoo {
  static final String SERVER = "zk:2181";
  static final List<String> ENSEMBLE = List.of("zk1", "zk2", "zk3");

  private static final String CONFIGURATION =
      """
      tickTime=500
      initLimit=10
      syncLimit=5
      dataDir=/zoo/data
      clientPort=2181
      admin.enableServer=false
      """;

  private static final Map<String, String> PROPERTIES =
      Map.of(
          "slf4j.provider", "org.slf4j.simple.SimpleServiceProvider",
          "slf4j.internal.verbosity", "ERROR",
          "org.slf4j.simpleLogger.defaultLogLevel", "error",
          "zookeeper.jmx.log4j.disable", "true",
          "zookeeper.preAllocSize", "16");

  static {
    PROPERTIES.forEach(System::setProperty); // For clients in the test itself.
  }

  private Zoo() {}

  /// A machine whose process logs only errors, because logging would take most of a run's time.
  static SimulatedMachine machine(String name) {
    SimulatedMachine machine = Simulated.machine(name);
    new TreeMap<>(PROPERTIES).forEach(machine::property);
    return machine;
  }

  /// Starts a standalone server at [#SERVER].
  static SimulatedMachine startServer() {
    return machine("zk")
        .write("/etc/zoo.cfg", CONFIGURATION)
        .start("org.apache.zookeeper.server.ZooKeeperServerMain", "/etc/zoo.cfg");
  }

  static void startEnsemble() {
    String servers = "server.1=zk1:2888:3888\nserver.2=zk2:2888:3888\nserver.3=zk3:2888:3888\n";
    for (String name : ENSEMBLE) {
      machine(name)
          .write("/etc/zoo.cfg", CONFIGURATION + servers)
          .write("/zoo/data/myid", name.substring(2));
      startMember(name);
    }
  }

  /// Restarts the servers of the ensemble in turn, as for an upgrade.
  static void restartEnsemble() throws InterruptedException {
    for (String name : ENSEMBLE) {
      Thread.sleep(5_000);
      machine(name).stop();
      startMember(name);
    }
  }

  private static void startMember(String name) {
    machine(name).start("org.apache.zookeeper.server.quorum.QuorumPeerMain", "/etc/zoo.cfg");
  }

  /// Lets faults strike for this long, and then ends them.
  static void suffer(int seconds) throws InterruptedException {
    Simulated.faults(Duration.ofSeconds(seconds));
    Thread.sleep(Duration.ofSeconds(seconds));
    Simulated.heal();
  }

  /// Fails the run unless the condition holds in time. TCP may back off for two minutes.
  static void await(String failure, Callable<Boolean> condition) throws Exception {
    Simulated.await(failure, Duration.ofMinutes(3), condition);
  }
}
