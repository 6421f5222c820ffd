package dev.dcore.sim.consensus;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.raft.RaftTrace;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.Faults;
import dev.dcore.sim.scenario.Nemesis;
import java.time.Duration;
import java.util.BitSet;
import java.util.function.Predicate;

/// A fault injector that isolates the Raft leader right after its election, or when another node
/// starts campaigning. The leader then accepts entries that no other node receives.
///
/// It also partitions the cluster when the leader enters joint consensus. The leader's side then
/// has a majority of the old voters or of the new voters, but not of both, so it must not be able
/// to commit.
///
/// Partitions heal in the order in which they began. Once more than half the nodes have been cut
/// off, the next leader is left connected. That leader then has to reconcile divergent logs, as in
/// figures 7 and 8 of Ongaro and Ousterhout's Raft paper.
final class LeaderNemesis implements Nemesis {
  private static final String COUNTER_NAME = "leader_cut_off";
  private static final long DELAY_MAX_NANOS = Duration.ofMillis(300).toNanos();

  /// The minimum duration of a partition. A partition this short heals before another leader is
  /// elected, whereas one of the maximum duration outlasts an election.
  private static final long DURATION_MIN_NANOS = Duration.ofMillis(300).toNanos();

  private static final long DURATION_MAX_NANOS = Duration.ofSeconds(3).toNanos();

  /// Maximum number of random partitions that [#jointConsensusSide] tries. With five nodes a few
  /// tries suffice, but with three there may be no suitable partition.
  private static final int TRIES = 20;

  /// The possible values for the probability that an event triggers a partition. Each run picks
  /// one.
  private static final double[] CHANCES = {0, 0.2, 0.7};

  private final Simulation simulation;
  private final RaftChecker checker;
  private final double chance;
  private final Choice trigger;
  private final Choice atOnce;
  private final Choice delay;
  private final Choice joinsLeader;
  private final Choice duration;

  private int partitions;
  private long lastHealNanos;
  private boolean sparesNextLeader;

  LeaderNemesis(Simulation simulation, RaftChecker checker) {
    this.simulation = simulation;
    this.checker = checker;
    Choices choices = simulation.choices("leader-ambush");
    this.chance = CHANCES[choices.choice("chance").below(CHANCES.length)];
    this.trigger = choices.choice("strikes");
    this.atOnce = choices.choice("at-once");
    this.delay = choices.choice("delay");
    this.joinsLeader = choices.choice("with");
    this.duration = choices.choice("back");
  }

  @Override
  public void start(Faults faults) {
    faults.count(COUNTER_NAME, 0);
  }

  @Override
  public void onEvent(Faults faults, SimProcess process, TraceEvent event) {
    Configuration next = appendedConfiguration(event);
    boolean entersJointConsensus = next.joint() && process == checker.leader();
    boolean campaigns =
        event instanceof RaftTrace.RoleChanged changed && changed.role() == Role.CANDIDATE;
    boolean leads = event instanceof RaftTrace.RoleChanged changed && changed.role() == Role.LEADER;
    if ((!entersJointConsensus && !campaigns && !leads) || !faults.isActive()) {
      return;
    }
    if (sparesNextLeader) {
      sparesNextLeader = !leads;
      return;
    }
    SimProcess leader = checker.leader();
    if (leader != null && trigger.chance(chance)) {
      faults.count(COUNTER_NAME, 1);
      BitSet isolated = entersJointConsensus ? jointConsensusSide(next, leader) : side(leader, 0);
      long wait = atOnce.chance(0.5) ? 0 : delay.between(0, DELAY_MAX_NANOS);
      simulation.queue().in(wait, () -> cutOff(faults, isolated));
    }
  }

  private static Configuration appendedConfiguration(TraceEvent event) {
    return event instanceof RaftTrace.Appended(Entry entry)
            && entry.kind() == Entry.Kind.CONFIGURATION
        ? Configuration.decode(entry.data())
        : Configuration.NONE;
  }

  /// Picks the leader's side of a partition during joint consensus. If possible, that side has a
  /// majority of the old voters or of the new voters, but not of both.
  private BitSet jointConsensusSide(Configuration voters, SimProcess leader) {
    BitSet candidate = side(leader, 0.5);
    for (int i = 0; i < TRIES && !hasOneMajority(voters, candidate); i++) {
      candidate = side(leader, 0.5);
    }
    return candidate;
  }

  private static boolean hasOneMajority(Configuration voters, BitSet side) {
    // In the simulation, the low half of a node's id is its index plus one.
    Predicate<NodeId> included = id -> side.get((int) id.low() - 1);
    return QuorumChecker.majority(voters.voters(), included)
        != QuorumChecker.majority(voters.incoming(), included);
  }

  /// Returns a set of nodes that contains the leader, and each other node with the given
  /// probability.
  private BitSet side(SimProcess leader, double joinProbability) {
    BitSet side = new BitSet();
    for (SimProcess each : simulation.processes()) {
      side.set(each.index(), each == leader || joinsLeader.chance(joinProbability));
    }
    return side;
  }

  private void cutOff(Faults faults, BitSet isolated) {
    long now = simulation.queue().nowNanos();
    if (!faults.isActive()) {
      return;
    }
    lastHealNanos =
        Math.max(now, lastHealNanos) + duration.between(DURATION_MIN_NANOS, DURATION_MAX_NANOS);
    partitions++;
    sparesNextLeader = partitions > simulation.processes().size() / 2;
    Runnable heal = faults.partition(isolated, lastHealNanos - now);
    simulation
        .queue()
        .at(
            lastHealNanos,
            () -> {
              partitions--;
              heal.run();
            });
  }
}
