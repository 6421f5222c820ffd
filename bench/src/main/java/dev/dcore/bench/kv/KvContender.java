package dev.dcore.bench.kv;

import dev.dcore.bench.figures.Contender;
import dev.dcore.bench.figures.Rounds;
import dev.dcore.testbed.process.Machine;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// One store in a comparison: its servers, the client process that generates its load, and the
/// results of its timed runs ("turns"). After a failure the contender skips all further work, and
/// its results report the error.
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

  /// The servers' disk activity, counted in a separate turn.
  ///
  /// @param syncs each node's syncs per operation
  /// @param writtenPerPayload bytes written to the disk by all processes, per byte of value
  record DiskActivity(List<Double> syncs, double writtenPerPayload) {
    double clusterSyncs() {
      return syncs.stream().mapToDouble(Double::doubleValue).sum();
    }
  }

  /// The number of operations in a warm-up. The JIT fully compiles a method only after 5,000 to
  /// 15,000 calls. Until then compilation occupies both cores, and would distort the results.
  private static final int WARM_OPERATIONS = 20_000;

  static final int WARM_TURNS_MAX = 10;

  /// Enough writes to connect a client and load its classes.
  static final int FEW_KEYS = 200;

  private static final int ALL_SERVERS = -1;

  private final KvSystem system;
  private final KvKind kind;
  private final String title;
  private final Map<String, List<KvMeasured>> turns = new LinkedHashMap<>();
  private final Map<String, DiskActivity> counts = new LinkedHashMap<>();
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

  /// Warms up all contenders, and then gives each one turn per round.
  ///
  /// @param load the name under which the results are recorded
  static void runRounds(
      List<KvContender> contenders, String load, int warmTurnsMax, int rounds, Turn turn)
      throws InterruptedException {
    for (KvContender contender : contenders) {
      contender.warmUp(turn, WARM_OPERATIONS, warmTurnsMax);
    }
    for (int round = 0; round < rounds; round++) {
      for (KvContender contender : Rounds.order(contenders, round)) {
        contender.take(load, turn);
      }
    }
  }

  KvSystem system() {
    return system;
  }

  String title() {
    return title;
  }

  KvKind kind() {
    return kind;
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

  /// Runs unmeasured turns, to compile code and fill caches.
  ///
  /// @param operations the number of operations after which the store counts as warm
  /// @param turnsMax the maximum number of turns, in case the store is too slow to reach
  ///   `operations`
  void warmUp(Turn turn, long operations, int turnsMax) throws InterruptedException {
    attempt(
        () -> {
          long done = 0;
          for (int taken = 0; taken < turnsMax && done < operations; taken++) {
            done += run(turn).operations();
          }
        });
  }

  /// Runs one turn, and records its result under the name `load`.
  void take(String load, Turn turn) throws InterruptedException {
    attempt(() -> turns.computeIfAbsent(load, _ -> new ArrayList<>()).add(run(turn)));
  }

  /// Like [#take], but records syncs and bytes written. It discards the throughput, because
  /// counting slows some stores down.
  void count(String load, Turn turn) throws InterruptedException {
    attempt(
        () -> {
          List<Long> syncsBefore = system.syncs();
          long bytesBefore = Machine.diskWrittenBytes(system.place().home());
          double operations = run(turn).operations();
          long bytes = Machine.diskWrittenBytes(system.place().home()) - bytesBefore;
          double perPayload = operations == 0 ? 0 : bytes / (operations * KvRecords.VALUE_BYTES);
          // Wait until the last syncs show up in the servers' counters.
          Thread.sleep(KvSystem.SYNC_COUNTER_LAG);
          List<Double> perOperation = new ArrayList<>();
          List<Long> syncsAfter = system.syncs();
          for (int node = 0; node < KvSystem.NODES; node++) {
            perOperation.add((syncsAfter.get(node) - syncsBefore.get(node)) / operations);
          }
          counts.put(load, new DiskActivity(perOperation, perPayload));
        });
  }

  /// Returns the results of all turns under this load, in order.
  Turns turns(String load) {
    return new Turns(this, turns.getOrDefault(load, List.of()));
  }

  record Turns(KvContender contender, List<KvMeasured> results) {
    List<Double> values(ToDoubleFunction<KvMeasured> metric) {
      return results.stream().mapToDouble(metric).boxed().toList();
    }

    long errors() {
      return results.stream().mapToLong(KvMeasured::errors).sum();
    }

    /// Why these results are incomplete or unreliable, or null.
    @Nullable String error() {
      String title = contender.kind().title() + ": ";
      if (contender.error != null) {
        return title + contender.error;
      }
      if (results.isEmpty()) {
        return title + "no measurement was taken";
      }
      String first =
          results.stream()
              .map(KvMeasured::firstError)
              .filter(e -> !e.isEmpty())
              .findFirst()
              .orElse("");
      return errors() == 0 ? null : title + errors() + " operations failed, " + first;
    }
  }

  @Nullable DiskActivity diskActivity(String load) {
    return counts.get(load);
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

  /// Runs one turn. Between turns the servers stop busy-polling, so that they take no CPU time from
  /// the other contenders.
  private KvMeasured run(Turn turn) throws TestbedFailed, InterruptedException {
    system.setIdle(false);
    KvMeasured measured = turn.take(loader());
    system.setIdle(true);
    return measured;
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
