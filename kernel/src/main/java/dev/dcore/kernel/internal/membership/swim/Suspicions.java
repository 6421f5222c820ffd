package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.cluster.FailureDetector;
import dev.dcore.kernel.cluster.FailureDetector.Observation;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Tracks the [Suspicion] of each suspected member, and consults the [FailureDetector]. Members are
/// identified by their slot, which is their row in the [MemberTable]. All timeouts share one
/// periodic timer, because half of a large cluster can be suspected at once.
///
/// Invariant: each member here is suspect in the table, with the same incarnation.
final class Suspicions {
  /// For this many probe periods after a refutation, a silent member is more likely slow than dead.
  private static final int SLOW_PERIODS = 30;

  /// Such a member gets this many times the minimum timeout.
  private static final int SLOW_FACTOR = 4;

  /// With this many slow members, the cause is a common one, and all count as slow.
  private static final int MANY_SLOW = 5;

  /// A refutation passes through about this many event loops, each perhaps as late as this node's.
  private static final int LAGS_PER_REFUTATION = 4;

  final Replaceable<FailureDetector> detector =
      new Replaceable<>("failure detector", FailureDetector.SWIM);

  private final SwimConfig config;
  private final MemberTable table;
  private final PauseDetector pauses;
  private final Map<Integer, Suspicion> bySlot = new LinkedHashMap<>();

  /// Until when each member that has refuted a suspicion counts as slow, the earliest first.
  private final LinkedHashMap<Integer, Long> slowUntilNanos = new LinkedHashMap<>();

  /// The slow members that have only restarted. A cold JVM is no sign of a shared CPU shortage.
  private final BitSet restarted = new BitSet();

  private boolean armed;

  Suspicions(SwimConfig config, MemberTable table, PauseDetector pauses) {
    this.config = config;
    this.table = table;
    this.pauses = pauses;
  }

  /// Starts suspecting a member. This replaces any suspicion of an older incarnation of that
  /// member.
  void begin(Step step, int slot, long incarnation, NodeId accuser) {
    Invariant.check(
        table.state(slot) == MemberState.SUSPECT && table.incarnation(slot) == incarnation,
        "a suspicion must match the table");
    Suspicion suspicion =
        new Suspicion(incarnation, step.nowNanos(), pauses.totalNanos(step.nowNanos()));
    suspicion.accuse(accuser, config.suspicion().accusersMax());
    bySlot.put(slot, suspicion);
    arm(step);
  }

  /// Records that `accuser` also suspects this incarnation. Returns false if there is no such
  /// suspicion, if the accuser is already known, or if the maximum number of accusers has been
  /// reached.
  boolean confirm(int slot, long incarnation, NodeId accuser) {
    Suspicion suspicion = bySlot.get(slot);
    return suspicion != null
        && suspicion.incarnation() == incarnation
        && suspicion.accuse(accuser, config.suspicion().accusersMax());
  }

  /// Records that another member has declared this suspect dead. Returns true if this is the first
  /// such report about the suspected incarnation.
  boolean declare(int slot, long incarnation) {
    Suspicion suspicion = bySlot.get(slot);
    return suspicion != null && suspicion.incarnation() == incarnation && suspicion.declare();
  }

  /// Returns whether the member is suspected and the accusation can no longer change that
  /// suspicion.
  boolean isRedundant(int slot, Accusation accusation) {
    Suspicion suspicion = bySlot.get(slot);
    return suspicion != null
        && suspicion.incarnation() == accusation.incarnation()
        && suspicion.isRedundant(accusation, config.suspicion().accusersMax());
  }

  int size() {
    return bySlot.size();
  }

  /// Records that a member was suspected or declared dead, but is alive.
  void onRefuted(Step step, int slot) {
    restarted.clear(slot);
    slowUntilNanos.putLast(slot, step.nowNanos() + SLOW_PERIODS * config.probe().periodNanos());
    forgetRecovered(step);
  }

  /// Follows [#onRefuted] if the member really was dead, and has started again.
  void onRestarted(int slot) {
    restarted.set(slot, slowUntilNanos.containsKey(slot));
  }

  private void forgetRecovered(Step step) {
    while (!slowUntilNanos.isEmpty() && slowUntilNanos.firstEntry().getValue() <= step.nowNanos()) {
      restarted.clear(slowUntilNanos.pollFirstEntry().getKey());
    }
  }

  /// Returns the minimum timeout, which is longer if this node or the suspect has been slow lately.
  private long patienceNanos(Step step, int slot, long minNanos) {
    forgetRecovered(step);
    int refuters = slowUntilNanos.size() - restarted.cardinality();
    boolean wasSlow =
        config.suspicion().skeptical()
            && (slowUntilNanos.containsKey(slot) || refuters >= MANY_SLOW);
    // Once another member has refuted too, the shortage is not this node's alone.
    boolean anyWasSlow = !slowUntilNanos.isEmpty();
    return (wasSlow ? SLOW_FACTOR : 1) * minNanos
        + (anyWasSlow ? SLOW_FACTOR : 1) * pauses.lagNanos(step.nowNanos()) * LAGS_PER_REFUTATION;
  }

  void end(int slot) {
    bySlot.remove(slot);
  }

  /// Returns the member's accusers in order of arrival.
  List<NodeId> accusers(int slot) {
    Suspicion suspicion = bySlot.get(slot);
    return suspicion == null ? List.of() : suspicion.accusers();
  }

  /// Restarts all timeouts. Called after this node was paused for a long time, because it could not
  /// receive refutations during the pause.
  void restart(Step step) {
    bySlot.replaceAll(
        (slot, old) -> old.restarted(step.nowNanos(), pauses.totalNanos(step.nowNanos())));
  }

  /// Returns whether the detector accuses a member whose probe has failed.
  ///
  /// @param members the number of live members, including this node
  boolean accusesAfterProbe(Step step, int slot, int members) {
    return detector.ask(it -> it.suspects(observe(step, slot, members, true)));
  }

  /// Returns the live members that a replaced detector suspects, although no probe has failed.
  List<Integer> suspectedUnprobed(Step step, int members) {
    if (!detector.isReplaced()) {
      return List.of();
    }
    long graceEnd = step.nowNanos() + (SLOW_PERIODS - 1) * config.probe().periodNanos();
    return IntStream.range(0, table.slots())
        .filter(slot -> table.has(slot) && table.state(slot) == MemberState.ALIVE)
        .filter(slot -> slowUntilNanos.getOrDefault(slot, Long.MIN_VALUE) <= graceEnd)
        .filter(slot -> detector.ask(it -> it.suspects(observe(step, slot, members, false))))
        .boxed()
        .toList();
  }

  /// Handles the periodic timer, and returns the slots of the suspects that the detector declares
  /// dead. The caller must end those suspicions.
  ///
  /// @param members the number of live members, including this node
  List<Integer> due(Step step, int members) {
    armed = false;
    if (bySlot.isEmpty()) {
      return List.of();
    }
    long min = config.suspicionMinNanos(members);
    long stalled = pauses.totalNanos(step.nowNanos());
    List<Integer> due = new ArrayList<>();
    bySlot.forEach(
        (slot, suspicion) -> {
          // Most suspicions are younger than the minimum timeout, and cannot concern the default.
          boolean mayBeDue =
              detector.isReplaced()
                  || suspicion.waitedNanos(step.nowNanos(), stalled)
                      >= patienceNanos(step, slot, min);
          if (mayBeDue
              && detector.ask(it -> it.declaresDead(observe(step, slot, members, false)))) {
            due.add(slot);
          }
        });
    return due;
  }

  private Observation observe(Step step, int slot, int members, boolean probeFailed) {
    Suspicion suspicion = bySlot.get(slot);
    if (suspicion == null) {
      return new Observation(table.view(slot), probeFailed, 0, 0, 0);
    }
    long stalled = pauses.totalNanos(step.nowNanos());
    return new Observation(
        table.view(slot),
        probeFailed,
        suspicion.waitedNanos(step.nowNanos(), stalled),
        suspicion.accusers().size(),
        Math.max(
            patienceNanos(step, slot, config.suspicionMinNanos(members)),
            suspicion.timeoutNanos(config.suspicion(), members, config.probe().periodNanos())));
  }

  /// Returns the suspects that are due for a ping, and schedules their next pings. Suspects are
  /// pinged because this node may have missed their refutations.
  ///
  /// @param members the number of live members, including this node
  List<Integer> toPing(Step step, int members) {
    if (!config.suspicion().skeptical() || bySlot.isEmpty()) {
      return List.of();
    }
    long min = config.suspicionMinNanos(members);
    long stalled = pauses.totalNanos(step.nowNanos());
    List<Integer> toPing = new ArrayList<>();
    bySlot.forEach(
        (slot, suspicion) -> {
          if (suspicion.takePingDue(suspicion.waitedNanos(step.nowNanos(), stalled), min)) {
            toPing.add(slot);
          }
        });
    return toPing;
  }

  /// Schedules the next check if any suspicion is running, or the detector is replaced. Checking at
  /// a short fixed interval detects local pauses, and handles timeouts that a confirmation has
  /// shortened.
  void arm(Step step) {
    if (!armed && (!bySlot.isEmpty() || detector.isReplaced())) {
      armed = true;
      step.timerIn(new SwimTimer.SuspicionRound(), config.suspicion().roundNanos());
    }
  }
}
