package dev.dcore.sim.leaderless;

import dev.dcore.kernel.internal.protocols.crdt.Status;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Tracks which members of [CrdtScenario] are allowed to lose updates.
///
/// The *roster* is the replicated list of replicas. An *enrolment* is the update with which one
/// replica adds another to the roster. Before a replica garbage-collects old version vector
/// entries, it fetches the updates of every member in its roster. A member is *exposed* if this
/// step may miss its updates, which can then be lost. `docs/reference/guarantees.md` names the
/// three cases:
///
/// - The member was *forgotten* (removed from the roster). It is exposed until it has enrolled
///   again.
/// - The member runs on an old copy of a data directory. It is exposed until the replicas converge.
/// - The member's enrolment was stored only on a lost disk or on another exposed member. It is
///   exposed until the replicas converge.
final class Exposure {
  /// Records that the replica `enroller` added `member` to the roster.
  ///
  /// @param mark the logical time of the enrolment; see [CrdtSafetyChecker#mark]
  private record Enrolment(Replica enroller, Replica member, int mark) {}

  private final Consumer<Replica> onExposed;
  private final Set<Replica> forgotten = new LinkedHashSet<>();

  /// The members that are exposed because they were restored from a backup, or because their
  /// enrolment may have been lost.
  private final Set<Replica> exposedUntilConvergence = new LinkedHashSet<>();

  private final Set<Replica> everExposed = new LinkedHashSet<>();

  /// The exposed members that have learned that they were forgotten.
  private final Set<Replica> reportedRemoval = new LinkedHashSet<>();

  private final Set<Replica> enrolledAgain = new LinkedHashSet<>();

  private final List<Enrolment> enrolments = new ArrayList<>();

  /// The number of entries at the start of `enrolments` that have reached all members.
  private int replicatedCount;

  Exposure(Consumer<Replica> onExposed) {
    this.onExposed = onExposed;
  }

  boolean isExposed(Replica member) {
    return forgotten.contains(member) || exposedUntilConvergence.contains(member);
  }

  boolean anyExposed(Predicate<Replica> test) {
    return forgotten.stream().anyMatch(test) || exposedUntilConvergence.stream().anyMatch(test);
  }

  boolean wasEverExposed(Replica member) {
    return everExposed.contains(member);
  }

  boolean hasReportedRemoval(Replica member) {
    return reportedRemoval.contains(member);
  }

  void onForgotten(Replica member) {
    enrolledAgain.remove(member);
    expose(forgotten, member);
  }

  void onRemovalReported(Replica member) {
    if (isExposed(member)) {
      reportedRemoval.add(member);
    }
  }

  void onEnrolled(Replica enroller, Replica member, int mark) {
    if (enroller != member) {
      enrolments.add(new Enrolment(enroller, member, mark));
      enrolledAgain.add(member);
      if (isExposed(enroller)) {
        expose(exposedUntilConvergence, member);
      }
    }
  }

  /// Records that the member was restored from a backup taken at the logical time `mark`. This also
  /// exposes the members that it enrolled after the backup.
  void onRestored(Replica member, int mark) {
    expose(exposedUntilConvergence, member);
    enrolments.stream()
        .filter(each -> each.enroller == member && each.mark >= mark)
        .forEach(each -> expose(exposedUntilConvergence, each.member));
  }

  /// Records that a replica's updates may be lost. This exposes the members that it has enrolled
  /// since the last convergence, because their enrolments may not have reached any other replica.
  void onLost(Replica replica) {
    enrolments.stream()
        .skip(replicatedCount)
        .filter(each -> each.enroller == replica)
        .forEach(each -> expose(exposedUntilConvergence, each.member));
  }

  /// Ends the exposure of each forgotten member that has enrolled again and sees itself in the
  /// roster.
  void clearReenrolled() {
    for (Replica member : List.copyOf(forgotten)) {
      if (enrolledAgain.contains(member) && reportedRemoval.contains(member) && member.isSaved()) {
        Status status = member.status();
        if (status != null && CrdtCluster.roster(status).contains(member.name())) {
          forgotten.remove(member);
          reportedRemoval.remove(member);
        }
      }
    }
  }

  /// Records that all members have the same data and a complete roster, which ends their exposure.
  void onConverged(List<Replica> members) {
    members.forEach(forgotten::remove);
    members.forEach(exposedUntilConvergence::remove);
    members.forEach(reportedRemoval::remove);
    replicatedCount = enrolments.size();
  }

  private void expose(Set<Replica> cause, Replica member) {
    everExposed.add(member);
    if (cause.add(member)) {
      onExposed.accept(member);
      onLost(member);
    }
  }
}
