package dev.dcore.sim.consensus;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.ports.IdentityFiles;
import dev.dcore.kernel.internal.raft.RaftConfig;
import dev.dcore.kernel.internal.storage.checkpoint.CheckpointConfig;
import dev.dcore.kernel.internal.store.HistoryLimits;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.ReplicatedState;
import dev.dcore.kernel.internal.store.SessionLimits;
import dev.dcore.kernel.internal.store.watch.WatchLimits;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.persistence.log.SyncPolicy;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.sim.chaos.FaultPlan;
import dev.dcore.sim.overload.Slowness;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.Cluster;
import dev.dcore.sim.scenario.Faults;
import dev.dcore.sim.scenario.Nemesis;
import dev.dcore.sim.scenario.RunResult;
import dev.dcore.sim.scenario.Scenario;
import dev.dcore.sim.transport.NetworkTap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Runs a replicated store under faults, while clients use it and its voters change. Raft's safety
/// properties must hold throughout. After the faults, every client must get a write acknowledged,
/// and all replicas must converge on the same state.
@Internal
public final class RaftScenario {
  public static final String NAME = "raft";

  /// Minimum cluster size. A smaller cluster cannot survive the loss of a node.
  public static final int NODES_MIN = 3;

  /// Limits on the old versions of keys that the store retains. They are small enough for a busy
  /// run to reach. They also differ from the default, so the leader has to replicate the setting.
  private static final HistoryLimits HISTORY = new HistoryLimits(2_000_000_000L, 24 << 10);

  /// The number of seed nodes, through which the others join.
  private static final int SEEDS = 3;

  private static final String LOG_DIRECTORY = "wal";

  /// How soon after the faults end each client must have a write acknowledged. It is the sum of the
  /// worst cases: 6 s for the last node hit by a fault to come back, 2 s for a stalled disk
  /// operation, 2 s to reconnect, 2 s to restart a stopped process, and 3 s for a client to retry.
  private static final long PROGRESS_LIMIT_NANOS = Duration.ofSeconds(15).toNanos();

  /// The time allowed for requests in flight to finish, and for every replica to apply all entries.
  private static final long QUIESCENCE_LIMIT_NANOS = Duration.ofSeconds(25).toNanos();

  private static final long POLL_NANOS = Duration.ofMillis(200).toNanos();

  /// The parameters of one run.
  ///
  /// @param nodes the number of nodes, at least 3
  /// @param settleNanos how long the cluster runs before the first fault
  /// @param faultNanos how long faults are injected, or 0 for a run without faults
  /// @param runNanos the minimum time for which the clients run
  /// @param swarm whether to use swarm testing, in which the seed determines which kinds of fault
  ///   occur and how severe they are
  public record Settings(
      long seed, int nodes, long settleNanos, long faultNanos, long runNanos, boolean swarm) {
    /// Returns settings with all kinds of faults.
    public static Settings of(long seed, int nodes) {
      return new Settings(
          seed, nodes, Duration.ofSeconds(2).toNanos(), Duration.ofSeconds(20).toNanos(), 0, false);
    }

    /// Returns settings for swarm testing, in which the seed determines which kinds of fault occur.
    public static Settings swarm(long seed, int nodes) {
      Settings defaults = of(seed, nodes);
      return new Settings(
          defaults.seed,
          defaults.nodes,
          defaults.settleNanos,
          defaults.faultNanos,
          defaults.runNanos,
          true);
    }
  }

  private final Settings settings;
  private final Simulation simulation;
  private final CommittedLog committed;
  private final RaftChecker checker;
  private final RaftWorkload workload;
  private final Cluster cluster;
  private final Faults faults;
  private final Scenario scenario = new Scenario();
  private final ReplicatedState.Config state =
      new ReplicatedState.Config(
          SessionLimits.DEFAULT, 100, 16 << 10, StoreLimits.DEFAULT.requestBytesMax());
  private long progressNanos;

  public RaftScenario(Settings settings, RunChoices log) {
    this.settings = settings;
    this.simulation = new Simulation(settings.seed, log, settings.faultNanos > 0);
    this.committed = new CommittedLog(state);
    this.checker = new RaftChecker(simulation, committed);
    this.cluster = new Cluster(simulation);
    for (SimProcess process : cluster.add(settings.nodes, SEEDS)) {
      process.configure(process.config().withGroup(group()));
      process.disk().load(IdentityFiles.of(id(process.index())));
    }
    QuorumChecker quorums = new QuorumChecker(simulation, checker::violate);
    ReadChecker reads = new ReadChecker(quorums, checker::violate);
    this.workload = new RaftWorkload(simulation, committed, checker::violate, reads);
    FaultPlan plan =
        FaultPlan.ofConsensus(settings.settleNanos, settings.settleNanos + settings.faultNanos);
    this.faults = Faults.of(simulation, plan, settings.swarm);
    RaftOperations operations = new RaftOperations(simulation, workload, checker);
    scenario
        .workload(_ -> simulation.queue().in(settings.settleNanos / 2, workload::begin))
        .nemesis(Nemesis.RANDOM)
        .nemesis(new CrashNemesis(simulation))
        .nemesis(new LeaderNemesis(simulation, checker))
        .nemesis(new DataLossNemesis(simulation, checker, LOG_DIRECTORY))
        .nemesis(new StreamNemesis(simulation, checker))
        .nemesis(operations)
        .checker(this::checkRecovery);
    HardStateChecker hardState = new HardStateChecker(quorums, checker::violate);
    Observer checkers =
        Observer.both(checker, Observer.both(hardState, Observer.both(quorums, reads)));
    simulation.observe(Observer.both(checkers, Observer.both(workload, operations)));
    simulation.network().tap(NetworkTap.both(hardState, reads));
    new Slowness(simulation, faults, settings.faultNanos > 0)
        .arm(plan.beginNanos(), plan.endNanos());
  }

  /// Runs the whole scenario.
  public static RunResult run(Settings settings) {
    return new RaftScenario(settings, RunChoices.plain()).run();
  }

  /// The name of the node with this index.
  static String name(int index) {
    return "n" + (index + 1);
  }

  /// The id of the node with this index.
  static NodeId id(int index) {
    return new NodeId(1, index + 1);
  }

  /// Chooses one node's Raft configuration at random. The limits are small, so that rare paths such
  /// as snapshot transfers and full replication windows become common.
  private GroupConfig group() {
    Choices choices = simulation.choices("world").of("group");
    Choice voters = choices.choice("voters");
    int count = settings.nodes > 3 && voters.chance(0.5) ? 3 : settings.nodes;
    int messageBytesMax = new int[] {256 << 10, 4 << 10, 256}[choices.choice("message").below(3)];
    int inFlightMax = new int[] {16, 4, 1}[choices.choice("flight").below(3)];
    long checkpointBytes = new long[] {16 << 10, 4 << 10, 2 << 10}[choices.choice("log").below(3)];
    long retainedBytesMax = new long[] {32 << 10, 1 << 10, 128}[choices.choice("kept").below(3)];
    return new GroupConfig(
        IntStream.range(0, count).mapToObj(RaftScenario::id).toList(),
        true,
        new KvMachine(StoreLimits.DEFAULT, WatchLimits.DEFAULT, HISTORY),
        new RaftConfig(
                500_000_000,
                100_000_000,
                messageBytesMax,
                inFlightMax,
                256 << 10,
                64 << 10,
                retainedBytesMax)
            // In larger clusters, also test the fast failover after a leader's process exits.
            .withNotice(settings.nodes > 3 ? 500_000 : 0),
        new LogConfig(LOG_DIRECTORY, 32 << 10, 4 << 10, 8 << 10, SyncPolicy.EVERY_APPEND),
        new CheckpointConfig(CheckpointConfig.KEPT_MIN, 4 << 10, 32 << 10, 1),
        state,
        checkpointBytes);
  }

  /// Runs the scenario. Call it only once.
  public RunResult run() {
    return run(watched -> {});
  }

  /// Like [#run()], but lets the caller observe the simulation.
  ///
  /// @param watch receives the simulation before it starts
  public RunResult run(Consumer<Simulation> watch) {
    watch.accept(simulation);
    cluster.startWithin(settings.settleNanos / 4, simulation.processes(), SimProcess::start);
    long endNanos = Math.max(settings.settleNanos + settings.faultNanos, settings.runNanos);
    return result(scenario.run(faults, () -> simulation.queue().runUntil(endNanos)));
  }

  /// Checks that the cluster recovers once the faults have ended. Returns the violations of the
  /// whole run, including those that were found earlier.
  private List<String> checkRecovery() {
    long faultsEndedNanos = simulation.queue().nowNanos();
    if (cluster.await(
        PROGRESS_LIMIT_NANOS, POLL_NANOS, () -> workload.allAcknowledgedSince(faultsEndedNanos))) {
      progressNanos = simulation.queue().nowNanos() - faultsEndedNanos;
    } else {
      checker.violate(
          "not every client had a write acknowledged within "
              + PROGRESS_LIMIT_NANOS / 1_000_000_000
              + " s after the faults ended");
    }
    workload.end();
    if (!cluster.await(QUIESCENCE_LIMIT_NANOS, POLL_NANOS, this::isQuiescent)) {
      checker.violate("the replicas do not converge: " + positions());
    } else {
      new StateComparison(simulation, workload, checker::violate).run();
    }
    workload.check();
    return checker.violations();
  }

  private boolean isQuiescent() {
    return workload.idle()
        && simulation.processes().stream()
            .allMatch(
                process ->
                    checker.open(process) && checker.appliedIndex(process) == committed.last());
  }

  private String positions() {
    List<String> descriptions = new ArrayList<>();
    for (SimProcess process : simulation.processes()) {
      descriptions.add(
          process.name()
              + (checker.open(process) ? " is at " : " is not open, and was at ")
              + checker.appliedIndex(process));
    }
    return "of "
        + committed.last()
        + " entries, "
        + String.join(", ", descriptions)
        + (workload.idle() ? "" : "; clients are still waiting");
  }

  private RunResult result(List<String> violations) {
    Map<String, Integer> faultCounts = faults.counts();
    faultCounts.putAll(checker.happened());
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("entries", committed.last());
    figures.put("operations", workload.operations());
    figures.put("unknownOutcomes", workload.unknownOutcomes());
    figures.put("progressAfterMillis", progressNanos / 1_000_000);
    figures.put("streamFrames", simulation.network().counters().streamFrames());
    figures.put("draws", simulation.log().draws());
    figures.put("faults", faultCounts);
    figures.put("buggify", new LinkedHashMap<>(simulation.log().buggified()));
    return cluster.result(figures, violations, workload.picture());
  }
}
