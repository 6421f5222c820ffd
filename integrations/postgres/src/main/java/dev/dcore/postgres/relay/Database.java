package dev.dcore.postgres.relay;

import dev.dcore.kernel.base.Choice;
import dev.dcore.postgres.server.Cluster;
import dev.dcore.postgres.server.Image;
import dev.dcore.postgres.server.Script;
import dev.dcore.sim.machines.RealServer;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedMachine;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The PostgreSQL server of one simulated machine: its setup scripts and its real data directory.
/// It lasts for one run, and survives restarts of the machine.
public final class Database {
  public static final int PORT = 5432;

  private static final String GAPS =
      "PostgreSQL's failover, disk faults, lost asynchronous commits, autovacuum, slow queries, and races within one row, COPY or DDL";

  // How long a server rejects connections while it shuts down, and again while it restarts.
  private static final long TRANSITION_NANOS_MIN = 20_000_000;
  private static final long TRANSITION_NANOS_MAX = 500_000_000;

  /// Matches the system views and functions whose results differ between runs. They expose details
  /// of the real server, such as its background processes, files and memory.
  private static final Pattern UNREPEATABLE =
      Pattern.compile(
          "(?i)\\bpg_(?:stat(?:io)?_(?!statements)|control_|current_wal_|backend_memory_|database_size)\\w*");

  /// The bridge to the real world. Its `call` method runs code outside the simulation.
  final RealServer realServer;

  final Transactions transactions;
  private final Choice transition;
  private final List<Script> scripts = new ArrayList<>();

  /// The data directory, which PostgreSQL calls a cluster. Null until the first start.
  private @Nullable Cluster cluster;

  /// Null unless the server stands in for a container.
  private @Nullable Image image;

  private int sessionCount;
  private boolean hasRun;

  /// When the server has finished starting up, on the simulation's clock.
  private volatile long readyNanos;

  /// Whether a call of [#start] is waiting for the server.
  private volatile boolean awaited;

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
    this.transactions = new Transactions(realServer);
    this.transition = realServer.choices().choice("transition");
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

  /// Has the first start create what the image would, instead of the user and database `test`.
  void imitate(Image container) {
    image = container;
  }

  public void start(SimulatedMachine machine) throws InterruptedException {
    if (cluster == null) {
      Instant now = Instant.now();
      cluster =
          realServer.call(
              () -> {
                Cluster newCluster = Cluster.of(image, scripts, now);
                realServer.atEnd(newCluster::discard);
                return newCluster;
              });
      Simulated.share(Main.class.getName(), new Main());
      realServer.unexplored(GAPS);
    }
    machine.start(Main.class, machine.name());
    awaited = true;
    try {
      for (machine.awaitPort(PORT); isStartingUp(); machine.awaitPort(PORT)) {
        TimeUnit.NANOSECONDS.sleep(readyNanos - Simulated.nanos());
      }
    } finally {
      awaited = false;
    }
  }

  /// Starts the real server, which recovers unless it was [shut down][#shutDown].
  void recover() {
    Instant now = Instant.now();
    var _ =
        realServer.call(
            () -> {
              cluster().restart(now);
              return true;
            });
    transactions.onRecovery();
    readyNanos = hasRun ? Simulated.nanos() + drawTransitionNanos() : 0;
    hasRun = true;
  }

  void shutDown() {
    var _ =
        realServer.call(
            () -> {
              cluster().shutDown();
              return true;
            });
  }

  long drawTransitionNanos() {
    return transition.between(TRANSITION_NANOS_MIN, TRANSITION_NANOS_MAX);
  }

  /// The end of the faults cuts a start short, so that a test can connect after `heal()`.
  boolean isStartingUp() {
    if (!awaited && !realServer.faultsAreActive()) {
      readyNanos = 0;
    }
    return Simulated.nanos() < readyNanos;
  }

  /// Warns if a statement that has succeeded would not repeat, or would fail in production.
  void review(String sql, String commandTag) {
    Matcher unrepeatable = UNREPEATABLE.matcher(sql);
    if (unrepeatable.find()) {
      realServer.warn(
          unrepeatable.group()
              + " describes the real PostgreSQL server, so a run that reads it may not be repeatable");
    }
    if (commandTag.equals("PREPARE TRANSACTION")
        && !realServer.call(() -> cluster().isSetByTest("max_prepared_transactions"))) {
      realServer.warn(
          "PREPARE TRANSACTION fails on a PostgreSQL server with default settings: set max_prepared_transactions in production, and with ALTER SYSTEM in a script");
    }
  }

  Cluster cluster() {
    return Objects.requireNonNull(cluster);
  }

  int nextSession() {
    return ++sessionCount;
  }
}
