package dev.dcore.sim.aggregation;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.internal.protocols.aggregation.Aggregation;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.chaos.FaultPlan;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.Cluster;
import dev.dcore.sim.scenario.Faults;
import dev.dcore.sim.scenario.Nemesis;
import dev.dcore.sim.scenario.RunResult;
import dev.dcore.sim.scenario.Scenario;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Tests cluster-wide aggregation under every kind of fault, while the [Publishers] change their
/// values and tags. Some members do not run the protocol, to simulate older releases. The
/// [AggregateChecker] requires that no member is ever counted twice, and that all results are exact
/// after the faults. Finally a member is killed, and its values must promptly disappear from the
/// results.
public final class AggregateScenario {
  public static final String NAME = "aggregate";

  /// Maximum cluster size. Each member publishes its own number, and the checker needs those
  /// numbers to fall into distinct histogram buckets.
  public static final int NODES_MAX = 200;

  private static final long SETTLE_NANOS = Duration.ofSeconds(3).toNanos();
  private static final long POLL_NANOS = Duration.ofMillis(500).toNanos();

  /// How long the member lists may take to converge.
  private static final long MEMBERSHIP_NANOS = Duration.ofMinutes(10).toNanos();

  /// How long results may take to become exact after the faults. The limit is generous, because
  /// connections may still be in retransmission backoff.
  private static final long RECOVERY_NANOS = Duration.ofMinutes(2).toNanos();

  /// How long a dead member's values may remain in results once all members know of its death, on a
  /// network without faults.
  private static final long DEATH_NANOS = Duration.ofSeconds(10).toNanos();

  /// The parameters of one run.
  ///
  /// @param nodes the cluster's size, from 2 to [#NODES_MAX]
  /// @param faultNanos how long faults are injected; 0 for a run without faults
  /// @param runNanos the minimum time for which the members keep changing their values
  /// @param swarm whether to use swarm testing, in which each seed randomly picks the kinds of
  ///   faults and their intensity
  public record Settings(long seed, int nodes, long faultNanos, long runNanos, boolean swarm) {
    public static Settings of(long seed, int nodes, boolean swarm) {
      return new Settings(seed, nodes, Duration.ofSeconds(40).toNanos(), 0, swarm);
    }
  }

  private final Settings settings;
  private final Simulation simulation;
  private final Cluster cluster;
  private final Faults faults;

  /// The nodes that run the protocol.
  private final List<SimProcess> participants = new ArrayList<>();

  private final Publishers publishers;
  private final AggregateChecker checker;
  private final Map<String, Object> figures = new LinkedHashMap<>();

  public AggregateScenario(Settings settings, RunChoices log) {
    this.settings = settings;
    simulation = new Simulation(settings.seed, log, settings.faultNanos > 0);
    cluster = new Cluster(simulation);
    FaultPlan defaultPlan = FaultPlan.over(SETTLE_NANOS, SETTLE_NANOS + settings.faultNanos);
    List<FaultKind> kinds = FaultPlan.OF_NODES;
    FaultPlan plan =
        new FaultPlan(
            defaultPlan.beginNanos(),
            defaultPlan.endNanos(),
            defaultPlan.slotNanos() / 2,
            defaultPlan.durationMaxNanos(),
            defaultPlan.density(),
            defaultPlan.staysDown(),
            kinds,
            kinds);
    faults = Faults.of(simulation, plan, settings.swarm);
    publishers = new Publishers(simulation, participants);
    checker = new AggregateChecker(simulation, participants, publishers);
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
    List<SimProcess> nodes = cluster.add(settings.nodes, settings.nodes);
    Choice older = simulation.choices("world").choice("older-release");
    for (SimProcess node : nodes) {
      if (node.index() < 2 || !older.chance(0.2)) {
        node.services(List.of(Aggregation::new));
        participants.add(node);
      }
    }
    cluster.startWithin(SETTLE_NANOS / 3, nodes, SimProcess::start);
    long endNanos = Math.max(settings.runNanos, SETTLE_NANOS + settings.faultNanos);
    List<String> violations =
        new Scenario()
            .nemesis(Nemesis.RANDOM)
            .workload(_ -> publishers.start(endNanos))
            .checker(this::checkRecovery)
            .run(faults, () -> advance(endNanos));
    figures.put("resultsChecked", checker.resultsChecked());
    figures.put("olderMembers", nodes.size() - participants.size());
    figures.put("draws", simulation.log().draws());
    figures.put("faults", faults.counts());
    return cluster.result(figures, violations, null);
  }

  private void advance(long endNanos) {
    while (simulation.queue().nowNanos() < endNanos && checker.violations().isEmpty()) {
      simulation.runFor(POLL_NANOS);
      checker.checkNothingCountsTwice();
    }
  }

  private List<String> checkRecovery() {
    if (awaitExact("exactAfterFaultsMillis", RECOVERY_NANOS)) {
      List<SimProcess> running = participants.stream().filter(SimProcess::running).toList();
      if (running.size() > 1) {
        // Otherwise the end of the faults would restart it, perhaps before its death is noticed.
        running.getLast().retire();
        running.getLast().kill();
        // While it searches for a peer, a node may waste one round on each member that does not run
        // the protocol. Extend the limit by that much.
        long searchNanos = (settings.nodes - participants.size()) * Aggregation.ROUND.toNanos();
        if (awaitExact("exactAfterDeathMillis", DEATH_NANOS + searchNanos)) {
          checker.checkAges();
        }
      }
    }
    return checker.violations();
  }

  /// Waits until all results are exact, and records the time that this took under the name
  /// `figure`. The time limit restarts whenever a member list is wrong. Returns false after a
  /// violation.
  private boolean awaitExact(String figure, long limitNanos) {
    long startNanos = simulation.queue().nowNanos();
    long convergedSinceNanos = startNanos;
    while (checker.violations().isEmpty()) {
      long now = simulation.queue().nowNanos();
      if (!checker.memberListsConverged()) {
        convergedSinceNanos = now;
        if (now - startNanos > MEMBERSHIP_NANOS) {
          checker.reportViolation("the member lists do not converge");
        }
      } else if (checker.firstMismatch().isEmpty()) {
        figures.put(figure, (now - startNanos) / 1_000_000);
        return true;
      } else if (now - convergedSinceNanos > limitNanos) {
        checker.reportViolation(checker.firstMismatch().orElseThrow());
      }
      advance(now + POLL_NANOS);
    }
    return false;
  }
}
