package dev.dcore.sim.cluster;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.sim.chaos.FaultPlan;
import dev.dcore.sim.overload.RecoveryChecker;
import dev.dcore.sim.overload.Starvation;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.Cluster;
import dev.dcore.sim.scenario.Faults;
import dev.dcore.sim.scenario.Nemesis;
import dev.dcore.sim.scenario.RunResult;
import dev.dcore.sim.scenario.Scenario;
import dev.dcore.sim.transport.SimNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Starts a cluster, injects faults, and then checks that membership converges. Every node must
/// report a stopped node as dead within 60 virtual seconds, and all SWIM member lists (*views*)
/// must be equal 60 virtual seconds after the last death. The *stable view*, a member list that the
/// nodes agree on by vote as in Rapid, must then list exactly the running nodes, unless it has lost
/// its majority. [MembershipChecker] and [StableChecker] check safety throughout. Some runs add
/// [Starvation].
@Internal
public final class MembershipScenario {
  public static final String NAME = "membership";

  /// The number of seed nodes, through which the others join.
  private static final int SEEDS = 3;

  private static final long QUIET_NANOS = Duration.ofSeconds(60).toNanos();

  /// A run fails if it has not converged this long after the last fault.
  private static final long CONVERGENCE_LIMIT_NANOS = Duration.ofMinutes(10).toNanos();

  /// How long the stable view may take to list exactly the running nodes, once the SWIM views have
  /// converged. A flaky node is readmitted only after a minute, and that view change then has to
  /// spread.
  private static final long STABLE_LIMIT_NANOS = Duration.ofSeconds(90).toNanos();

  /// The name of the result metric that says whether the stable views had to agree at the end of a
  /// run.
  public static final String MUST_AGREE = "stableMustAgree";

  private static final long STABLE_POLL_NANOS = Duration.ofSeconds(1).toNanos();

  /// The parameters of one run.
  ///
  /// @param nodes the number of nodes; 2 or more
  /// @param faultNanos how long faults are injected; 0 for a run without faults
  /// @param settleNanos the time before the first fault
  /// @param runNanos the minimum length of the run
  /// @param swarm whether to use swarm testing, in which each run enables a random subset of the
  ///   faults at a random intensity
  public record Settings(
      long seed, int nodes, long settleNanos, long faultNanos, long runNanos, boolean swarm) {
    /// Returns settings with all kinds of faults.
    public static Settings of(long seed, int nodes) {
      return new Settings(
          seed,
          nodes,
          Duration.ofSeconds(20).toNanos(),
          Duration.ofSeconds(100).toNanos(),
          0,
          false);
    }

    /// Returns settings for swarm testing, in which the random seed determines which kinds of
    /// faults occur.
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
  private final MembershipChecker checker;
  private final StableChecker stable;
  private final Cluster cluster;
  private final Faults faults;

  public MembershipScenario(Settings settings, RunChoices log) {
    this.settings = settings;
    boolean faulty = settings.faultNanos > 0;
    this.simulation = new Simulation(settings.seed, log, faulty);
    this.checker = new MembershipChecker(simulation);
    FaultPlan plan =
        FaultPlan.over(settings.settleNanos, settings.settleNanos + settings.faultNanos);
    this.cluster = new Cluster(simulation);
    this.faults = Faults.of(simulation, plan, settings.swarm);
    this.stable = new StableChecker(simulation);
    simulation.observe(Observer.both(checker, stable));
  }

  /// Runs the whole scenario.
  public static RunResult run(Settings settings) {
    return new MembershipScenario(settings, RunChoices.plain()).run();
  }

  /// Runs the scenario. Call it only once.
  public RunResult run() {
    return run(watched -> {});
  }

  /// Like [#run()], but lets the caller observe the simulation.
  ///
  /// @param watch a callback that receives the simulation before it starts
  public RunResult run(Consumer<Simulation> watch) {
    watch.accept(simulation);
    List<SimProcess> nodes = cluster.add(settings.nodes, SEEDS);
    // The first node founds the cluster, and the others join it.
    simulation.queue().in(0, nodes.getFirst()::start);
    cluster.startWithin(
        settings.settleNanos / 4, nodes.subList(1, nodes.size()), SimProcess::start);
    long faultsEndNanos = settings.settleNanos + settings.faultNanos;
    Starvation starvation = new Starvation(simulation, settings.faultNanos > 0);
    starvation.arm(faults, settings.settleNanos, faultsEndNanos);
    Scenario scenario =
        new Scenario()
            .nemesis(Nemesis.RANDOM)
            .checker(() -> checkConvergence(faultsEndNanos))
            .checker(() -> starvation.isChosen() ? checkFreeze(starvation.limitAll()) : List.of());
    return result(scenario.run(faults, () -> simulation.queue().runUntil(faultsEndNanos)));
  }

  private List<String> checkConvergence(long faultsEndNanos) {
    simulation.queue().runUntil(faultsEndNanos + QUIET_NANOS);
    checker.checkComplete();
    awaitConvergence(faultsEndNanos);
    awaitStableView();
    checker.checkAgreement();
    stable.checkAgreement();
    if (settings.faultNanos == 0) {
      stable.checkNobodyRemoved();
    }
    checker.checkUp(faults.schedule().staysDown());
    List<String> violations = new ArrayList<>(checker.violations());
    violations.addAll(stable.violations());
    return violations;
  }

  /// Freezes a third of the nodes, for long enough that they are declared dead.
  private List<String> checkFreeze(List<SimProcess> nodes) {
    return RecoveryChecker.observe(simulation, () -> 0)
        .checkStall(
            nodes.subList(0, nodes.size() / 3),
            Duration.ofSeconds(5),
            time -> simulation.runFor(time.toNanos()));
  }

  private void awaitConvergence(long faultsEndNanos) {
    long limit = faultsEndNanos + CONVERGENCE_LIMIT_NANOS;
    while (simulation.queue().nowNanos() < convergedAt(faultsEndNanos)
        && simulation.queue().nowNanos() < limit) {
      simulation.queue().runUntil(Math.min(limit, convergedAt(faultsEndNanos)));
    }
    if (simulation.queue().nowNanos() < convergedAt(faultsEndNanos)
        || (settings.faultNanos == 0 && checker.deaths() > 0)) {
      // Report that membership never settled.
      checker.violateRest();
    }
    simulation.queue().runUntil(Math.max(simulation.queue().nowNanos(), settings.runNanos));
  }

  /// Waits until the stable views agree. This takes longer than for SWIM, because a flaky node is
  /// readmitted only after a minute without failure reports.
  private void awaitStableView() {
    boolean _ =
        cluster.await(
            STABLE_LIMIT_NANOS, STABLE_POLL_NANOS, () -> !stable.mustAgree() || stable.isAgreed());
  }

  private long convergedAt(long faultsEndNanos) {
    return Math.max(faultsEndNanos, checker.lastDeathNanos()) + QUIET_NANOS;
  }

  private RunResult result(List<String> violations) {
    SimNetwork.Counters network = simulation.network().counters();
    double seconds = simulation.queue().nowNanos() / 1e9;
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("viewChanges", checker.changes());
    figures.put("deaths", checker.deaths());
    figures.put("falseDeaths", checker.falseDeaths());
    figures.put("stableViews", stable.views());
    figures.put("stableLineages", stable.lineages());
    figures.put("stableRemovedRunning", stable.removedRunning());
    figures.put(MUST_AGREE, stable.mustAgree());
    figures.put("datagrams", network.datagrams());
    figures.put("datagramsLost", network.lost() + network.cut());
    figures.put("streamFrames", network.streamFrames());
    figures.put(
        "bytesPerNodeAndSecond",
        Math.round(network.bytes() / seconds / settings.nodes * 10) / 10.0);
    figures.put("draws", simulation.log().draws());
    figures.put("faults", faults.counts());
    figures.put("buggify", new LinkedHashMap<>(simulation.log().buggified()));
    return cluster.result(figures, violations, null);
  }
}
