package dev.dcore.sim.leaderless;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.protocols.crdt.LeaderlessConfig;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.chaos.FaultPlan;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.Faults;
import dev.dcore.sim.scenario.Nemesis;
import dev.dcore.sim.scenario.RunResult;
import dev.dcore.sim.scenario.Scenario;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Tests leaderless replication under every kind of fault, including those of [CrdtNemesis], while
/// [CrdtWorkload] updates the replicas. [CrdtSafetyChecker] checks the safety properties during the
/// run, and [ConvergenceChecker] checks the final state after the faults.
public final class CrdtScenario {
  public static final String NAME = "crdt";

  /// The delay before the first fault, during which the members discover each other. The workload
  /// starts without this delay.
  private static final long SETTLE_NANOS = Duration.ofSeconds(1).toNanos();

  private static final long POLL_NANOS = Duration.ofMillis(100).toNanos();

  /// How long the workload runs if there are no faults.
  private static final long QUIET_NANOS = Duration.ofSeconds(5).toNanos();

  /// The parameters of one run.
  ///
  /// @param nodes the initial number of members, at least 2
  /// @param faultNanos how long faults are injected; 0 for a run without faults
  /// @param runNanos the minimum time for which the clients run
  /// @param swarm whether to use swarm testing, in which each seed randomly picks the kinds of
  ///   faults and their intensity
  public record Settings(long seed, int nodes, long faultNanos, long runNanos, boolean swarm) {
    public static Settings of(long seed, int nodes, boolean swarm) {
      return new Settings(seed, nodes, Duration.ofSeconds(20).toNanos(), 0, swarm);
    }
  }

  private final Settings settings;
  private final Simulation simulation;
  private final CrdtCluster cluster;
  private final CrdtWorkload workload;
  private final Faults faults;
  private final CrdtNemesis nemesis;
  private final long faultsEndNanos;
  private long convergedNanos;

  public CrdtScenario(Settings settings, RunChoices log) {
    this.settings = settings;
    this.simulation = new Simulation(settings.seed, log, settings.faultNanos > 0);
    this.cluster = new CrdtCluster(simulation, settings.nodes, config());
    this.workload = new CrdtWorkload(cluster);
    this.faultsEndNanos = SETTLE_NANOS + settings.faultNanos;
    FaultPlan plan = plan();
    this.faults = Faults.of(simulation, plan, settings.swarm);
    this.nemesis = new CrdtNemesis(cluster, faults, plan, workload, settings.swarm);
    simulation.observe(cluster);
  }

  /// Picks a random configuration for the replicas. Periods of hours or days are shortened to
  /// seconds, so that old version vector entries and absent members are garbage-collected within a
  /// run.
  private LeaderlessConfig config() {
    Choices choices = simulation.choices("world").of("replicas");
    boolean withTemporaries = choices.choice("adds-light-members").chance(0.2);
    // "expects-none" means that a replica expects no peers: with a minimum replica count of 1,
    // quorum sizes depend only on the replicas that have registered.
    int replicasMin =
        choices.choice("expects-none").chance(0.3) && !withTemporaries ? 1 : settings.nodes;
    return new LeaderlessConfig(
        replicasMin,
        LeaderlessConfig.DEFAULT.bytesMax(),
        Duration.ofMillis(choices.choice("repairs-often").chance(0.3) ? 300 : 1_000),
        Duration.ofSeconds(1),
        Duration.ofMillis(choices.choice("writer-age").between(0, 4_000)),
        choices.choice("forgets-soon").chance(0.5) ? Duration.ofSeconds(2) : Duration.ofDays(1),
        withTemporaries ? settings.nodes : 0,
        replicasMin > 1);
  }

  private FaultPlan plan() {
    FaultPlan defaultPlan = FaultPlan.ofConsensus(SETTLE_NANOS, faultsEndNanos);
    List<FaultKind> kinds = FaultPlan.OF_NODES;
    return new FaultPlan(
        SETTLE_NANOS,
        faultsEndNanos,
        defaultPlan.slotNanos(),
        defaultPlan.durationMaxNanos(),
        defaultPlan.density(),
        0,
        kinds,
        kinds);
  }

  /// Runs the scenario. Call it only once.
  public RunResult run() {
    return run(_ -> {});
  }

  /// Like [#run()], but lets the caller observe the simulation.
  ///
  /// @param watch receives the simulation before it starts
  public RunResult run(Consumer<Simulation> watch) {
    watch.accept(simulation);
    cluster.machines.startWithin(SETTLE_NANOS / 2, cluster.members(), cluster::start);
    long endNanos =
        Math.max(settings.runNanos, settings.faultNanos > 0 ? faultsEndNanos : QUIET_NANOS);
    Scenario scenario =
        new Scenario()
            .nemesis(Nemesis.RANDOM)
            .nemesis(nemesis)
            .workload(_ -> workload.runUntil(endNanos))
            .checker(() -> checkConvergence(endNanos));
    return result(scenario.run(faults, () -> advance(endNanos)));
  }

  /// Runs the simulation until the given time or the first violation. It periodically re-enables
  /// the checks that a fault had suspended, once the cluster has recovered from that fault.
  private void advance(long endNanos) {
    while (simulation.queue().nowNanos() <= endNanos && cluster.violations().isEmpty()) {
      if (!cluster.safety.quorumsOverlap() && (cluster.rosterIsFixed() || cluster.rostersAgree())) {
        cluster.safety.beginQuorumSessions();
      }
      cluster.endExemptions();
      simulation.runFor(POLL_NANOS);
      cluster.expiries.overdue(cluster.all(), POLL_NANOS).forEach(cluster::violate);
    }
  }

  /// Waits for the replicas to converge, and runs the final checks until one fails. They cover
  /// garbage collection, counter compaction (a "fold"), consistency with the history, leftover
  /// metadata, and durability. Returns the violations of the whole run, including those found
  /// during the faults.
  private List<String> checkConvergence(long endNanos) {
    ConvergenceChecker checker = new ConvergenceChecker(cluster, nemesis, workload);
    boolean converged = checker.converge();
    convergedNanos = Math.max(0, simulation.queue().nowNanos() - endNanos);
    boolean _ =
        converged
            && checker.retireWriters()
            && checker.raceWithFold()
            && checker.checkHistory()
            && checker.checkMetadataBounded()
            && checker.survivePowerLoss();
    return cluster.violations();
  }

  private RunResult result(List<String> violations) {
    Map<String, Integer> fired = faults.counts();
    fired.putAll(cluster.eventCounts());
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("acknowledged", cluster.safety.acknowledged());
    figures.put("acknowledgedByQuorums", cluster.safety.acknowledgedInQuorum());
    figures.put("convergedAfterMillis", convergedNanos / 1_000_000);
    figures.put("draws", simulation.log().draws());
    figures.put("faults", fired);
    return cluster.machines.result(figures, violations, null);
  }
}
