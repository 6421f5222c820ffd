package dev.dcore.sim.consensus;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.raft.RaftTrace;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.internal.replica.BallotSlots;
import dev.dcore.kernel.internal.replica.GroupTrace;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.persistence.DiskDamage;
import dev.dcore.sim.persistence.SimDisk;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.Cluster;
import dev.dcore.sim.scenario.Faults;
import dev.dcore.sim.scenario.Nemesis;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A fault injector that makes a Raft voter lose state that it has acknowledged, at the worst
/// possible moment. The cluster tolerates data loss only on a minority, so each victim must recover
/// before the next is damaged.
///
/// An *attack* first partitions the cluster so that the leader has a bare majority. Then it does
/// one of two things:
///
/// - It waits for a commit, cuts the power of the leader and of a follower that has the entry, and
///   damages that follower's disk. The follower and the partitioned nodes now form a majority that
///   may lack a committed entry.
/// - It restarts the leader and waits for an election. It cuts the power of the winner and of a
///   voter, and erases that voter's *ballot* (its stored term and vote). A partitioned node could
///   now win the same term.
final class DataLossNemesis implements Nemesis {
  /// The fault kind under which damage to a voter's files is reported.
  static final String KIND = "lost data";

  private static final long ATTACK_TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();
  private static final long QUICK_RESTART_NANOS = Duration.ofMillis(300).toNanos();
  private static final long DOWNTIME_MIN_NANOS = Duration.ofMillis(1_500).toNanos();
  private static final long DOWNTIME_MAX_NANOS = Duration.ofSeconds(4).toNanos();

  /// Each run picks one of these probabilities that a commit starts an attack.
  private static final double[] CHANCES = {0, 0.002, 0.02};

  /// The probability that an attack erases a ballot instead of log entries.
  private static final double BALLOT_PROBABILITY = 0.2;

  /// The probability that an attack on log entries deletes the whole log.
  private static final double DELETE_LOG_PROBABILITY = 0.3;

  /// If the log is not deleted, the probability of flipping a bit in a random file instead of in
  /// the log's last batch.
  private static final double BIT_FLIP_PROBABILITY = 0.5;

  private enum Damage {
    /// The log's last batch is corrupted. Nothing on disk shows that it was synced, so it looks
    /// like a torn write.
    FORGOTTEN_END,
    LOST_LOG,
    LOST_BALLOT,
    DAMAGED_BYTE
  }

  private final Simulation simulation;
  private final Cluster cluster;
  private final RaftChecker checker;
  private final String logDirectory;
  private final double chance;
  private final Choice trigger;
  private final Choice isolatedNode;
  private final Choice downtime;
  private final Choice damageKind;
  private final Choice place;
  private final Choice ballot;

  /// The leader under attack, or null if no attack is in progress.
  private @Nullable SimProcess leader;

  private BitSet cutOff = new BitSet();
  private Runnable heal = () -> {};

  /// Whether the attack waits for an election instead of a commit.
  private boolean awaitsElection;

  /// Counts partitions and heals, so that a stale timeout does not heal a later partition.
  private long generation;

  private long commitIndexAtStart;
  private boolean faultScheduled;

  /// The damaged voter, until it reports that its log is complete again.
  private @Nullable SimProcess victim;

  /// Whether the victim has detected that the end of its log may be missing.
  private boolean victimIncomplete;

  /// Whether the victim has restarted and opened its store since it was damaged.
  private boolean victimReopened;

  DataLossNemesis(Simulation simulation, RaftChecker checker, String logDirectory) {
    this.simulation = simulation;
    this.cluster = new Cluster(simulation);
    this.checker = checker;
    this.logDirectory = logDirectory;
    Choices choices = simulation.choices("tail-ambush");
    this.chance = CHANCES[choices.choice("chance").below(CHANCES.length)];
    this.trigger = choices.choice("strikes");
    this.isolatedNode = choices.choice("who");
    this.downtime = choices.choice("back");
    this.damageKind = choices.choice("whole");
    this.place = choices.choice("place");
    this.ballot = choices.choice("ballot");
  }

  @Override
  public void start(Faults faults) {
    for (Damage damage : Damage.values()) {
      faults.count(Faults.label(damage), 0);
    }
  }

  @Override
  public void onEvent(Faults faults, SimProcess process, TraceEvent event) {
    if (process == victim) {
      trackVictim(event);
    }
    if (event instanceof RaftTrace.Committed(long through, long _) && process == checker.leader()) {
      onCommitted(faults, process, through);
    }
    if (event instanceof RaftTrace.RoleChanged changed && changed.role() == Role.LEADER) {
      onElected(faults, process);
    }
  }

  private void onElected(Faults faults, SimProcess process) {
    SimProcess voter = awaitsElection ? connectedPeer(process) : null;
    if (voter != null && !faultScheduled) {
      faultScheduled = true;
      simulation.queue().in(0, () -> injectFault(faults, process, voter));
    }
  }

  /// Returns another running node on the leader's side of the partition, or null.
  private @Nullable SimProcess connectedPeer(SimProcess process) {
    for (SimProcess each : simulation.processes()) {
      if (each != process && !cutOff.get(each.index()) && each.running()) {
        return each;
      }
    }
    return null;
  }

  private void trackVictim(TraceEvent event) {
    switch (event) {
      case GroupTrace.Opened _ -> victimReopened = true;
      case RaftTrace.TailCut _ -> victimIncomplete = true;
      case RaftTrace.TailWhole _ -> victim = null;
      default -> {}
    }
  }

  private void onCommitted(Faults faults, SimProcess process, long through) {

    if (leader == process && !awaitsElection) {
      SimProcess follower = followerWithEntry(process, through);
      if (through > commitIndexAtStart && follower != null && !faultScheduled) {
        faultScheduled = true;
        // Inject the fault once the leader has finished its current step.
        simulation.queue().in(0, () -> injectFault(faults, process, follower));
      }
      return;
    }
    boolean victimRecovered = victim == null || (victimReopened && !victimIncomplete);
    if (leader == null && victimRecovered && faults.isActive() && trigger.chance(chance)) {
      beginAttack(faults, process, through);
    }
  }

  private void beginAttack(Faults faults, SimProcess process, long through) {
    List<SimProcess> others = new ArrayList<>(simulation.processes());
    others.remove(process);
    BitSet isolated = new BitSet();
    int majority = simulation.processes().size() / 2 + 1;
    while (others.size() + 1 > majority) {
      isolated.set(others.remove(isolatedNode.below(others.size())).index());
    }
    leader = process;
    commitIndexAtStart = through;
    cutOff = isolated;
    long attackGeneration = ++generation;
    heal = faults.partition(isolated, 0);
    awaitsElection = ballot.chance(BALLOT_PROBABILITY);
    if (awaitsElection) {
      simulation.queue().in(0, process::losePower);
      cluster.startAfter(downtime.between(1, QUICK_RESTART_NANOS), process);
    }
    simulation
        .queue()
        .in(
            ATTACK_TIMEOUT_NANOS,
            () -> {
              if (attackGeneration == generation) {
                rejoin();
              }
            });
  }

  private void rejoin() {
    leader = null;
    awaitsElection = false;
    heal.run();
    heal = () -> {};
    cutOff = new BitSet();
    generation++;
  }

  /// Returns a running follower that has the log entry at index `through` and is on the leader's
  /// side of the partition, or null.
  private @Nullable SimProcess followerWithEntry(SimProcess process, long through) {
    for (SimProcess each : simulation.processes()) {
      boolean other = each != process && !cutOff.get(each.index());
      if (other && each.running() && checker.has(each, through)) {
        return each;
      }
    }
    return null;
  }

  private void injectFault(Faults faults, SimProcess process, SimProcess follower) {
    faultScheduled = false;
    boolean erasesBallot = awaitsElection;
    rejoin();
    if (!process.running() || !follower.running()) {
      return;
    }
    follower.losePower();
    Damage damage = erasesBallot ? loseBallot(follower.disk()) : loseEntries(follower.disk());
    if (damage != null) {
      faults.count(Faults.label(damage), 1);
      faults.report(
          follower.name(), KIND, "loses " + (erasesBallot ? "its vote" : "a part of its log"), 0);
      victim = follower;
      victimIncomplete = false;
      victimReopened = false;
    }
    process.losePower();
    cluster.startAfter(downtime.between(0, QUICK_RESTART_NANOS), follower);
    cluster.startAfter(downtime.between(DOWNTIME_MIN_NANOS, DOWNTIME_MAX_NANOS), process);
  }

  private Damage loseBallot(SimDisk disk) {
    Map<String, byte[]> files = disk.image();
    boolean damaged = ballot.chance(0.5);
    for (String name : BallotSlots.NAMES) {
      files.computeIfPresent(name, (_, bytes) -> damaged ? new byte[bytes.length] : null);
    }
    disk.load(files);
    return Damage.LOST_BALLOT;
  }

  /// Deletes or corrupts data on the disk.
  ///
  /// @return the kind of damage, or null if nothing was damaged. That happens if the log's last
  ///   batch was to be corrupted, but the result would not have looked like a torn write.
  private @Nullable Damage loseEntries(SimDisk disk) {
    if (damageKind.chance(DELETE_LOG_PROBABILITY)) {
      Map<String, byte[]> rest = disk.image();
      rest.keySet().removeIf(file -> file.startsWith(logDirectory + "/"));
      disk.load(rest);
      return Damage.LOST_LOG;
    }
    if (damageKind.chance(BIT_FLIP_PROBABILITY)) {

      DiskDamage.Place at = disk.damage().somewhere(place::below);
      disk.damage().flip(at.file(), at.offset(), 1 << place.below(Byte.SIZE));
      return Damage.DAMAGED_BYTE;
    }
    return LogEnd.damage(disk, logDirectory) ? Damage.FORGOTTEN_END : null;
  }
}
