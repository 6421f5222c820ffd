package dev.dcore.postgres.relay;

import dev.dcore.postgres.server.Cluster;
import dev.dcore.postgres.server.Script;
import dev.dcore.sim.machines.RealServer;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedMachine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/// The PostgreSQL server of one simulated machine: its setup scripts and its real data directory.
/// It lasts for one run, and survives restarts of the machine.
public final class Database {
  public static final int PORT = 5432;

  /// The bridge to the real world. Its `call` method runs code outside the simulation.
  final RealServer realServer;

  private final List<Script> scripts = new ArrayList<>();

  /// The data directory, which PostgreSQL calls a cluster. Null until the first start.
  private @Nullable Cluster cluster;

  private int sessionCount;

  /// The main class of the simulated server process. It is passed to `Simulated.share`, so that the
  /// process uses this module's loaded classes instead of loading a fresh copy.
  public static final class Main {
    private Main() {}

    public static void main(String[] arguments) throws IOException {
      new Relay(on(arguments[0])).run();
    }
  }

  private Database(RealServer realServer) {
    this.realServer = realServer;
  }

  public static Database on(String machine) {
    return RealServer.on(machine, Database.class, Database::new);
  }

  /// Adds a setup script. Scripts can be added only before the database first starts.
  ///
  /// @param script a function that loads the script. It runs outside the simulation.
  public void add(Callable<Script> script) {
    if (cluster != null) {
      throw new IllegalStateException(
          "the database has been started: add scripts before start(), or send this SQL through JDBC");
    }
    scripts.add(realServer.call(script));
  }

  public void start(SimulatedMachine machine) throws InterruptedException {
    if (cluster == null) {
      cluster =
          realServer.call(
              () -> {
                Cluster newCluster = Cluster.of(scripts);
                realServer.atEnd(newCluster::discard);
                return newCluster;
              });
      Simulated.share(Main.class.getName(), new Main());
    }
    machine.start(Main.class, machine.name()).awaitPort(PORT);
  }

  Cluster cluster() {
    return Objects.requireNonNull(cluster);
  }

  int nextSession() {
    return ++sessionCount;
  }
}
