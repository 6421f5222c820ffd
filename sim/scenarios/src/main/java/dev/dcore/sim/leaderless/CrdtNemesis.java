package dev.dcore.sim.leaderless;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.internal.membership.former.WriteOff;
import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.internal.ports.NodeConfig;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.kernel.transport.Address;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.chaos.FaultPlan;
import dev.dcore.sim.leaderless.Data.Row;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.Cluster;
import dev.dcore.sim.scenario.Faults;
import dev.dcore.sim.scenario.Nemesis;
import dev.dcore.sim.scenario.Operator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Injects the faults that are specific to leaderless replication: wall clocks jump; disks are
/// wiped, rolled back and copied; and members join, leave and stay offline. Each lost disk is
/// reported to the [CrdtCluster], so that the checkers excuse the loss of exactly the updates on
/// that disk. The cluster never shrinks below its initial size.
///
/// To *forget* a member is to remove it from the *roster*, the replicated list of replicas. To
/// *retire a writer* is to garbage-collect an old entry of the version vector.
final class CrdtNemesis implements Nemesis {
  private enum Action {
    CLOCK_JUMP,
    SHIFTING_QUORUMS,
    EMPTIED_DISK,
    ROLLED_BACK_DISK,
    LONG_ABSENCE,
    FORGOTTEN_WHILE_AWAY,
    JOIN,
    /// A member is lost, and a copy of its directory starts on another machine with another name.
    MOVED_DISK,
    GONE_FOR_GOOD,
    POWER_LOSS_AFTER_ACKNOWLEDGEMENT,
    /// A member crashes and restarts at once. Its first write after each restart adds an entry to
    /// the version vector, so many restarts force the retirement of old entries.
    QUICK_RESTART;

    boolean keepsQuorums() {
      return this == CLOCK_JUMP
          || this == SHIFTING_QUORUMS
          || this == POWER_LOSS_AFTER_ACKNOWLEDGEMENT;
    }
  }

  /// Maximum offset of a wall clock, in either direction.
  static final Duration JUMP_MAX = Duration.ofDays(400);

  /// The possible sizes of a clock jump. They range from below to far above two thresholds of the
  /// scenario: the tolerated clock skew, and the age at which writers are retired.
  private static final List<Duration> JUMPS =
      List.of(Duration.ofMillis(500), Duration.ofSeconds(10), Duration.ofHours(2), JUMP_MAX);

  private static final long SLOT_NANOS = Duration.ofSeconds(1).toNanos();
  private static final Operator.Pace PACE =
      new Operator.Pace(Duration.ofNanos(SLOT_NANOS), 0.6, "action-", "action");
  private static final long QUICK_NANOS = Duration.ofMillis(300).toNanos();

  private static final long HAND_OVER_NANOS = Duration.ofSeconds(2).toNanos();

  /// Enough time to replicate an update or to reach a quorum on a healthy network.
  private static final long SHIFT_NANOS = Duration.ofMillis(25).toNanos();

  /// Enough time for a connection to retransmit after a brief partition.
  private static final long STALL_NANOS = Duration.ofMillis(250).toNanos();

  /// Long enough for the others to declare a member dead, forget it, and retire its writers.
  private static final long ABSENCE_NANOS_MAX = Duration.ofSeconds(15).toNanos();

  /// How long after the faults the operator lets a member wait for its first copy. By then, the
  /// members have reconnected.
  private static final long PATIENCE_NANOS = Duration.ofSeconds(45).toNanos();

  private final CrdtCluster cluster;
  private final Simulation simulation;
  private final Faults faults;
  private final CrdtWorkload workload;
  private final List<Action> actions;
  private final long beginNanos;
  private final long endNanos;

  /// Creates the fault injector. If `swarm` is set, it uses only a random subset of the actions
  /// (swarm testing).
  CrdtNemesis(
      CrdtCluster cluster, Faults faults, FaultPlan plan, CrdtWorkload workload, boolean swarm) {
    this.beginNanos = plan.beginNanos();
    this.endNanos = plan.endNanos();
    this.cluster = cluster;
    this.simulation = cluster.simulation;
    this.faults = faults;
    this.workload = workload;
    Choice included = simulation.choices("operator").choice("included");
    // Most actions void the quorum guarantees, so the checkers must suspend those checks. To keep
    // the guarantees tested, a quarter of the runs use a probability of 0 for these actions.
    double probability = included.below(4) * 0.2;
    this.actions =
        Stream.of(Action.values())
            .filter(action -> !swarm || included.chance(action.keepsQuorums() ? 0.6 : probability))
            .toList();
    Stream.of(Action.values()).forEach(action -> faults.count(Faults.label(action), 0));
    cluster.all().stream().filter(each -> !each.member).forEach(this::keepDown);
  }

  @Override
  public void start(Faults period) {
    if (beginNanos == endNanos) {
      return;
    }
    new Operator<>(period, PACE, actions).schedule(() -> true, this::perform);
    Choice wipeChoice = simulation.choices("operator").choice("replaces-a-holder");
    if (workload.usesTtls() && wipeChoice.chance(0.5)) {
      simulation.queue().at(beginNanos, () -> wipeBeforeExpiry(wipeChoice));
    }
    // Stop members more often if the configured minimum is one replica. Only then does a departure
    // change the size of a majority.
    double probability = cluster.config.replicasMin() == 1 ? 0.8 : 0.3;
    if (simulation.choices("operator").choice("stops-members").chance(probability)) {
      for (long at = beginNanos; at + HAND_OVER_NANOS < endNanos; at += SLOT_NANOS) {
        Choices choices = simulation.choices("operator").of("stops-" + (at / SLOT_NANOS));
        simulation.queue().at(at, () -> restartDuringMajorityReads(choices.choice("how")));
      }
    }
  }

  /// Repairs the cluster after the faults: starts the members that are down, and forgets those that
  /// are permanently gone.
  void recover() {
    List<Replica> members = cluster.members();
    members.forEach(cluster::start);
    for (Replica other : cluster.all()) {
      if (!other.member && other.process.running()) {
        other.process.kill();
      }
      if (!other.member && other.process.starts() > 0) {
        forget(other, members.getFirst());
        if (simulation.queue().nowNanos() > endNanos + PATIENCE_NANOS) {
          members.forEach(member -> endWaitFor(other, member));
        }
      }
    }
    if (simulation.queue().nowNanos() > endNanos + PATIENCE_NANOS) {
      replaceLostSeeds(members);
    }
  }

  /// Members that have never met cannot find each other once all their seeds are gone.
  private void replaceLostSeeds(List<Replica> members) {
    List<Address> addresses = members.stream().map(it -> it.process.address()).toList();
    if (members.stream().flatMap(it -> seedsOf(it).stream()).noneMatch(addresses::contains)) {
      members.forEach(member -> restartWithSeeds(member, addresses));
    }
  }

  private static List<Address> seedsOf(Replica member) {
    return member.process.config().settings().seeds();
  }

  private void restartWithSeeds(Replica member, List<Address> seeds) {
    SimProcess process = member.process;
    NodeConfig old = process.config();
    Swim.Settings it = old.settings();
    if (process.running()) {
      process.kill();
    }
    process.configure(
        new NodeConfig(
            old.cluster(),
            old.swim(),
            new Swim.Settings(
                it.name(), it.address(), it.metadata(), seeds, false, it.protocol())));
    cluster.start(member);
  }

  /// Does what the error of a member without a first copy asks for, if it names a machine that is
  /// permanently gone. The member cannot tell that machine from one that is cut off with the data.
  private void endWaitFor(Replica gone, Replica member) {
    SimProcess process = member.process;
    List<String> reasons = new ArrayList<>();
    if (process.prompt()) {
      process.ask(new Questions.AskMissingCopy(), it -> it.ifPresent(m -> reasons.add(m.reason())));
    }
    String reason = String.join("", reasons);
    if (reason.contains("the seed " + gone.process.address()) && process.running()) {
      List<Address> seeds = new ArrayList<>(seedsOf(member));
      seeds.remove(gone.process.address());
      restartWithSeeds(member, seeds);
    } else if (reason.contains("the former member " + gone.name()) && process.running()) {
      process.ask(new WriteOff(gone.name(), null), _ -> {});
    }
  }

  private void perform(Action action, Choices choices) {
    List<Replica> members = cluster.members();
    int index = choices.choice("target").below(members.size());
    Replica victim = members.get(index);
    Replica other = members.get((index + 1) % members.size());
    long nanos = choices.choice("duration").between(QUICK_NANOS, ABSENCE_NANOS_MAX);
    Choice random = choices.choice("how");
    switch (action) {
      case CLOCK_JUMP -> jumpClock(victim, random);
      case SHIFTING_QUORUMS -> shiftQuorums(victim, other, random);
      case EMPTIED_DISK -> wipeDisk(victim);
      case ROLLED_BACK_DISK -> rollBack(victim, nanos / 2);
      case LONG_ABSENCE -> takeOffline(action, victim, nanos, random);
      case FORGOTTEN_WHILE_AWAY -> forgetWhileOffline(victim, other, choices);
      case JOIN -> spare().ifPresent(this::join);
      case MOVED_DISK -> move(victim, nanos / 4);
      case GONE_FOR_GOOD -> remove(victim, other, random);
      case POWER_LOSS_AFTER_ACKNOWLEDGEMENT ->
          workload.onNextAcknowledgement(replica -> after(0, () -> cutPower(replica, choices)));
      case QUICK_RESTART -> {
        count(action);
        faults.schedule().strike(FaultKind.CRASH, victim.process, QUICK_NANOS, choices);
      }
    }
  }

  /// Tests majority reads during graceful restarts. It writes a new key at majority level, restarts
  /// some members, and reads the key from every member meanwhile. Half of the time, one member that
  /// stays up is partitioned so that it misses the write. A restarted member may then contact that
  /// stale member first.
  private void restartDuringMajorityReads(Choice random) {
    if (!random.chance(0.5)) {
      return;
    }
    List<Replica> members = cluster.members();
    int first = random.below(members.size());
    Replica stale = members.get(first);
    Replica writer = members.get((first + 1) % members.size());
    if (random.chance(0.5)) {
      isolate(random.between(SHIFT_NANOS, HAND_OVER_NANOS), stale);
    }
    Row key = workload.writeNewKey(writer, Consistency.MAJORITY);
    for (int i = random.below(members.size() - 1); i >= 0; i--) {
      Replica victim = members.get((first + 1 + i) % members.size());
      long awayNanos = random.between(QUICK_NANOS, HAND_OVER_NANOS);
      after(random.between(SHIFT_NANOS, QUICK_NANOS), () -> stopGracefully(victim, awayNanos));
    }
    for (Replica reader : members) {
      after(
          random.between(0, HAND_OVER_NANOS),
          () -> workload.readOrDeleteAtMajority(reader, key, false));
    }
  }

  private void stopGracefully(Replica victim, long awayNanos) {
    SimProcess process = victim.process;
    Runnable stop =
        () -> {
          if (process.phase() == Phase.UP && !process.paused()) {
            process.leave(awayNanos);
          } else {
            process.kill();
          }
          after(SLOT_NANOS + awayNanos, () -> cluster.start(victim));
        };
    // A node stops even if a disk error prevents the hand-over.
    victim.send(new Questions.HandOver(HAND_OVER_NANOS), _ -> victim.after(0, stop));
  }

  /// Wipes a member's disk shortly before a value expires, and partitions the member once it has
  /// had time to fetch the value again. Only the member's own timer can then expire its copy.
  private void wipeBeforeExpiry(Choice random) {
    List<Replica> members = cluster.members();
    Replica victim = members.get(random.below(members.size()));
    workload.writeExpiring(victim, Duration.ofNanos(8 * SLOT_NANOS));
    after(5 * SLOT_NANOS, () -> wipeDisk(victim));
    after(7 * SLOT_NANOS, () -> isolate(7 * SLOT_NANOS, victim));
  }

  private void jumpClock(Replica victim, Choice random) {
    long maxMillis = JUMPS.get(random.below(JUMPS.size())).toMillis();
    long millis = random.between(1, maxMillis);
    boolean behind = random.chance(0.5);
    cluster.expiries.onClockJumped(victim, behind);
    victim.process.clock().wallAhead(behind ? -millis : millis);
    String description =
        "has a wall clock that is " + millis / 1e3 + " s " + (behind ? "behind" : "ahead");
    report(Action.CLOCK_JUMP, victim, description, 0);
  }

  /// Tests that successive majorities agree. A write is replicated only from `writer` to `bridge`.
  /// `bridge` then reads or deletes the key at majority level. Finally `bridge` is partitioned, and
  /// majority reads on other members must reflect what it saw or did.
  private void shiftQuorums(Replica writer, Replica bridge, Choice random) {
    count(Action.SHIFTING_QUORUMS);
    List<Replica> members = cluster.members();
    Replica third = members.get((members.indexOf(bridge) + 1) % members.size());
    boolean deletes = random.chance(0.5);
    isolate(SHIFT_NANOS, writer, bridge);
    Row key = workload.writeNewKey(writer, Consistency.ONE);
    after(
        SHIFT_NANOS,
        () -> {
          isolate(STALL_NANOS + 2 * SHIFT_NANOS, writer);
          workload.readOrDeleteAtMajority(bridge, key, deletes);
        });
    after(
        STALL_NANOS + SHIFT_NANOS,
        () -> {
          isolate(4 * STALL_NANOS, bridge);
          workload.readOrDeleteAtMajority(third, key, false);
          workload.readOrDeleteAtMajority(writer, key, false);
        });
  }

  private void isolate(long nanos, Replica... group) {
    BitSet side = Cluster.side(Stream.of(group).map(member -> member.process).toList());
    after(nanos, faults.partition(side, nanos));
  }

  private void wipeDisk(Replica victim) {
    report(Action.EMPTIED_DISK, victim, "restarts with an empty disk", 0);
    powerOff(victim);
    victim.process.disk().wipe();
    cluster.expiries.onNewDisk(victim);
    cluster.onDiskLost(victim, 0);
    after(QUICK_NANOS, () -> cluster.start(victim));
  }

  private void rollBack(Replica victim, long nanos) {
    Map<String, byte[]> backup = victim.process.disk().image();
    int mark = cluster.safety.mark();
    after(
        nanos,
        () -> {
          String age = String.format(Locale.ROOT, "%.1f s", nanos / 1e9);
          report(
              Action.ROLLED_BACK_DISK,
              victim,
              "restarts with a disk image from " + age + " ago",
              0);
          powerOff(victim);
          victim.process.disk().load(backup);
          cluster.onDiskLost(victim, mark);
          cluster.onRestored(victim, mark);
          after(QUICK_NANOS, () -> cluster.start(victim));
        });
  }

  /// Powers the victim off, or partitions it. A partitioned member still accepts updates.
  private void takeOffline(Action action, Replica victim, long nanos, Choice random) {
    if (random.chance(0.3)) {
      report(action, victim, "is switched off", nanos);
      powerOff(victim);
      after(nanos, () -> cluster.start(victim));
      return;
    }
    count(action);
    isolate(nanos, victim);
  }

  /// Takes the victim offline, and makes the other members forget it as soon as they can. The other
  /// members are also restarted, so that there are old writers to retire.
  private void forgetWhileOffline(Replica victim, Replica other, Choices choices) {
    takeOffline(Action.FORGOTTEN_WHILE_AWAY, victim, ABSENCE_NANOS_MAX, choices.choice("away"));
    workload.overwriteOldKey(victim);
    for (long at = 0; at < ABSENCE_NANOS_MAX; at += SLOT_NANOS) {
      after(at, () -> forget(victim, other));
    }
    for (Replica member : cluster.members()) {
      if (member != victim) {
        faults.schedule().strike(FaultKind.CRASH, member.process, QUICK_NANOS, choices);
      }
    }
  }

  private void forget(Replica removed, Replica via) {
    if (via.process.running()) {
      cluster.onForgetting(removed);
      via.ask(new Questions.Forget(removed.name()), _ -> {});
    }
  }

  private Optional<Replica> spare() {
    return cluster.all().stream()
        .filter(each -> !each.member && each.process.starts() == 0)
        .findFirst();
  }

  private void join(Replica spare) {
    report(Action.JOIN, spare, "joins", 0);
    admit(spare);
  }

  private void move(Replica victim, long nanos) {
    Map<String, byte[]> copy = victim.process.disk().image();
    after(
        nanos,
        () -> {
          Replica spare = spare().orElse(null);
          if (spare != null && victim.member) {
            report(
                Action.MOVED_DISK,
                victim,
                "is lost, and " + spare.name() + " starts with a copy of its disk",
                0);
            powerOff(victim);
            dismiss(victim);
            spare.process.disk().load(copy);
            cluster.onRestored(spare, 0);
            admit(spare);
          }
        });
  }

  private void admit(Replica spare) {
    faults.schedule().staysDown().remove(spare.process);
    cluster.onJoining(spare);
    cluster.start(spare);
  }

  private void dismiss(Replica victim) {
    victim.member = false;
    keepDown(victim);
    cluster.onDiskLost(victim, 0);
  }

  /// Removes a member permanently, unless that would leave fewer members than the quorums expect.
  private void remove(Replica victim, Replica other, Choice random) {
    if (cluster.members().size() == cluster.founders()) {
      spare().ifPresent(this::join);
    }
    if (cluster.members().size() == cluster.founders()
        || (cluster.hasTemporaries() && cluster.counts(victim))) {
      return;
    }
    SimProcess process = victim.process;
    boolean leaves = process.phase() == Phase.UP && random.chance(0.5);
    report(Action.GONE_FOR_GOOD, victim, leaves ? "leaves permanently" : "is lost permanently", 0);
    dismiss(victim);
    if (leaves) {
      process.leave(0);
    } else {
      powerOff(victim);
      after(random.between(0, SLOT_NANOS), () -> forget(victim, other));
    }
  }

  private void cutPower(Replica victim, Choices choices) {
    count(Action.POWER_LOSS_AFTER_ACKNOWLEDGEMENT);
    FaultKind kind =
        choices.choice("all").chance(0.3) ? FaultKind.POWER_LOSS_OF_ALL : FaultKind.POWER_LOSS;
    faults.schedule().strike(kind, victim.process, QUICK_NANOS, choices);
  }

  private void keepDown(Replica replica) {
    faults.schedule().staysDown().add(replica.process);
  }

  private static void powerOff(Replica victim) {
    if (victim.process.running()) {
      victim.process.losePower();
    }
  }

  /// Runs an action later, unless the faults are over by then.
  private void after(long nanos, Runnable action) {
    faults.after(Duration.ofNanos(nanos), action);
  }

  private void report(Action action, Replica victim, String description, long nanos) {
    count(action);
    faults.report(
        victim.name(), Faults.label(action).replace('_', ' '), description, faults.untilEnd(nanos));
  }

  private void count(Action action) {
    faults.count(Faults.label(action), 1);
  }
}
