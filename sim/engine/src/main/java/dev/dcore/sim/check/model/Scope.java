package dev.dcore.sim.check.model;

import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.check.Bounds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Resolves the automatic bounds of a model check, and describes the bounds for its report.
final class Scope {
  private static final List<FaultKind> CRASHES =
      List.of(FaultKind.CRASH, FaultKind.POWER_LOSS, FaultKind.POWER_LOSS_OF_ALL, FaultKind.LEAVE);
  private static final List<FaultKind> LOSSES =
      List.of(FaultKind.LOSS, FaultKind.PARTITION, FaultKind.ONE_WAY_CUT, FaultKind.DEAF_OR_MUTE);

  private Scope() {}

  /// Replaces each bound that is set to `AUTO` with a concrete value, based on the faults that the
  /// protocol claims to tolerate.
  static Bounds resolve(Bounds requested, Set<FaultKind> faults) {
    Bounds.Time time = requested.time();
    if (time == Bounds.Time.AUTO) {
      time = faults.contains(FaultKind.SUSPEND) ? Bounds.Time.FREE : Bounds.Time.SHARED;
    }
    return requested
        .withCrashes(
            resolve(
                requested.crashes(),
                Stream.concat(CRASHES.stream(), Stream.of(FaultKind.PERMANENT_CRASH)).toList(),
                faults))
        .withLosses(resolve(requested.losses(), LOSSES, faults))
        .withDuplicates(resolve(requested.duplicates(), List.of(FaultKind.DUPLICATION), faults))
        .withPauses(time == Bounds.Time.PUNCTUAL ? 0 : requested.pauses())
        .withTime(time);
  }

  /// Returns whether a crashed node may restart. It also may never do so.
  static boolean restarts(Set<FaultKind> faults) {
    return !faults.contains(FaultKind.PERMANENT_CRASH) || !Collections.disjoint(CRASHES, faults);
  }

  private static int resolve(int requested, List<FaultKind> kinds, Set<FaultKind> faults) {
    if (requested != Bounds.AUTO) {
      return requested;
    }
    return Collections.disjoint(kinds, faults) ? 0 : 1;
  }

  /// Returns phrases that state the limits of the check.
  ///
  /// @param turn the environment in which the nodes' steps ran. It has recorded how they used
  ///   clocks and random numbers
  static List<String> describe(Bounds bounds, Subject subject, Turn turn) {
    List<String> phrases = new ArrayList<>();
    phrases.add(count(bounds.nodes(), "node", "nodes"));
    phrases.add(
        count(bounds.crashes(), "crash", "crashes")
            + (restarts(subject.faults) ? "" : ", without a restart"));
    if (subject.faults.contains(FaultKind.DISK_LOSS)) {
      phrases.add("no lost disks");
    }
    if (subject.faults.contains(FaultKind.LATE_JOIN)) {
      phrases.add("no late joins");
    }
    phrases.add(count(bounds.losses(), "loss", "losses"));
    phrases.add(count(bounds.duplicates(), "duplicate", "duplicates"));
    phrases.add(count(bounds.suspicions(), "member", "members") + " declared dead");
    phrases.add(
        count(bounds.timers(), "timer", "timers") + (bounds.timers() == 0 ? "" : " per node"));
    if (subject.clients != null) {
      phrases.add(
          count(bounds.operations(), "operation", "operations")
              + " by "
              + count(subject.clients.count(), "client", "clients"));
    }
    if (bounds.depth() != Bounds.UNLIMITED) {
      phrases.add(count(bounds.depth(), "step", "steps"));
    }
    // A random draw had too many possible values to try them all.
    if (turn.sampled) {
      phrases.add(bounds.draws() + " values per draw");
    }
    // A step drew 64 random bits. The checker assumes that they serve as a unique id, and so tries
    // only one value.
    if (turn.drewUniqueId) {
      phrases.add("1 value per draw of 64 bits");
    }
    phrases.add(time(bounds, turn.timed));
    phrases.add("all members known from the start");
    if (!subject.goals.isEmpty()) {
      phrases.add(
          turn.goalsJudged
              ? "eventually is checked only where nothing more can happen"
              : "eventually is not checked");
    }
    return List.copyOf(phrases);
  }

  private static String time(Bounds bounds, boolean timed) {
    if (!timed) {
      return "timers in any order";
    }
    String advance = " only to deadlines and by " + count(bounds.pauses(), "pause", "pauses");
    return switch (bounds.time()) {
      case FREE, AUTO -> "timers in any order, and independent clocks that advance" + advance;
      case SHARED -> "timers that may be late, and one clock without drift that advances" + advance;
      case PUNCTUAL ->
          "punctual timers, and one clock without drift that advances only to deadlines";
    };
  }

  private static String count(int number, String singular, String plural) {
    return (number == 0 ? "no" : number) + " " + (number == 1 ? singular : plural);
  }
}
