package dev.dcore.bench.kv;

import dev.dcore.bench.figures.Contender;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One store in a comparison: its servers, and the client process that generates its load. After a
/// failure the contender skips all further work, and reports the error.
final class KvContender implements AutoCloseable {
  /// One timed run of a load.
  @FunctionalInterface
  interface Turn {
    KvMeasured take(KvLoader loader) throws TestbedFailed, InterruptedException;
  }

  /// Runs a load for a given time.
  @FunctionalInterface
  interface Work {
    KvMeasured run(KvLoader loader, Duration time) throws TestbedFailed, InterruptedException;
  }

  /// Enough writes to connect a client and load its classes.
  static final int FEW_KEYS = 200;

  private static final int ALL_SERVERS = -1;

  private final KvSystem system;
  private final KvKind kind;
  private final String title;
  private @Nullable KvLoader loader;
  private @Nullable String error;
  private @Nullable String version;

  /// The index of the server that the load process is connected to, or [#ALL_SERVERS].
  private int connectedTo = ALL_SERVERS;

  /// Creates a contender. Several contenders may share the servers in `system`, each with a
  /// different kind of client.
  KvContender(KvSystem system, KvKind kind, String title) {
    this.system = system;
    this.kind = kind;
    this.title = title;
  }

  KvSystem system() {
    return system;
  }

  String title() {
    return title;
  }

  /// The store's version and settings.
  String version() {
    return version == null ? "" : version;
  }

  /// The failure that ended this contender's run, or null.
  @Nullable String error() {
    return error;
  }

  /// Starts the servers, and preloads them with `keys` keys. If `keys` is 0, no client is started.
  void start(int keys) throws InterruptedException {
    attempt(
        () -> {
          version = system.version();
          system.start();
          // Retry once, because a store with cold JVMs may lose its leader under this load.
          if (keys > 0 && loader().preload(keys).errors() > 0) {
            system.start();
            loader().preload(keys).requireAll();
          }
          system.setIdle(true);
        });
  }

  /// A step whose failure ends the contender's run.
  @FunctionalInterface
  interface Step {
    void run() throws TestbedFailed, InterruptedException;
  }

  /// Runs the step unless an earlier step failed. A failure is recorded, and stops the store.
  void attempt(Step step) throws InterruptedException {
    if (error != null) {
      return;
    }
    try {
      step.run();
    } catch (TestbedFailed e) {
      error = e.sentence();
      close();
    }
  }

  /// Runs one turn outside a contest. Between turns the servers stop busy-polling, so that they
  /// take no CPU time from the other contenders.
  void run(Turn turn) throws InterruptedException {
    attempt(
        () -> {
          system.setIdle(false);
          var _ = turn.take(loader());
          system.setIdle(true);
        });
  }

  /// Returns a [Contender] that runs the given workload against this store.
  Contender withWorkload(Work work) {
    return new WorkloadContender(work);
  }

  private final class WorkloadContender implements Contender {
    private final Work work;

    WorkloadContender(Work work) {
      this.work = work;
    }

    @Override
    public String title() {
      return title;
    }

    @Override
    public String version() {
      return KvContender.this.version();
    }

    @Override
    public List<Long> pids() throws TestbedFailed {
      List<Long> pids = new ArrayList<>(List.of(requireLoader().pid()));
      pids.addAll(system.pids());
      return pids;
    }

    @Override
    public void resume() throws InterruptedException {
      attempt(
          () -> {
            system.setIdle(false);
            var _ = loader();
          });
    }

    @Override
    public KvMeasured run(Duration time) throws TestbedFailed, InterruptedException {
      return work.run(requireLoader(), time);
    }

    @Override
    public void pause() throws InterruptedException {
      attempt(() -> system.setIdle(true));
    }

    private KvLoader requireLoader() throws TestbedFailed {
      if (loader == null) {
        throw new TestbedFailed(error == null ? "the load generator is not running" : error);
      }
      return loader;
    }
  }

  /// Switches to a client that knows all servers, and so survives a failover.
  KvLoader failoverLoader() throws TestbedFailed, InterruptedException {
    if (loader == null || connectedTo != ALL_SERVERS) {
      closeLoader();
      loader = system.failoverLoader();
      connectedTo = ALL_SERVERS;
      loader.preload(FEW_KEYS).requireAll();
    }
    return loader;
  }

  /// Returns a load process connected to the leader. The process is restarted if the leader has
  /// changed.
  private KvLoader loader() throws TestbedFailed, InterruptedException {
    int leader = system.leader();
    if (loader == null || leader != connectedTo) {
      closeLoader();
      loader = system.loader(kind);
      connectedTo = leader;
    }
    return loader;
  }

  private void closeLoader() {
    if (loader != null) {
      loader.close();
      loader = null;
    }
  }

  @Override
  public void close() {
    closeLoader();
    system.close();
  }
}
