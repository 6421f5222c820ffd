package dev.dcore.node.internal.operations.doctor;

import dev.dcore.kernel.internal.membership.Mark;
import dev.dcore.node.internal.base.Words;
import dev.dcore.node.internal.crdt.CrdtApi.ReplicaInfo;
import dev.dcore.node.internal.crdt.CrdtApi.ReplicaStatus;
import dev.dcore.node.internal.diagnostics.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The checks that `dcore doctor` runs on the replicated data types (CRDTs): whether the agents
/// hold the same data, whether a replica is unreachable, and whether `--crdt-replicas` fits the
/// cluster's size. Nothing is reported if the cluster has no CRDT data.
final class CrdtChecks {
  private static final String CHECK = "crdt";

  private final List<ReplicaStatus> replicas = new ArrayList<>();
  private final List<Mark> marks = new ArrayList<>();

  void add(ReplicaStatus replica, Mark mark) {
    replicas.add(replica);
    marks.add(mark);
  }

  List<Finding> findings() {
    return findings(replicas, marks);
  }

  /// Whether the findings report a member that no agent can reach.
  boolean reportsUnreachableMember() {
    return replicas.stream().anyMatch(ReplicaStatus::active) && !unreachable(replicas).isEmpty();
  }

  static List<Finding> findings(List<ReplicaStatus> replicas, List<Mark> marks) {
    if (replicas.stream().noneMatch(ReplicaStatus::active)) {
      return List.of();
    }
    List<Finding> found = new ArrayList<>(List.of(checkDigests(replicas)));
    for (String member : unreachable(replicas)) {
      found.add(
          Finding.note(
              CHECK,
              ("%s is a replica that no agent can reach: start it, or run `dcore "
                      + "write-off %s` if it is permanently lost")
                  .formatted(member, Words.quoted(member))));
    }
    found.addAll(checkMinimum(replicas, marks));
    return found;
  }

  /// Checks that `--crdt-replicas` is at most the number of members, and at least the number of
  /// agents that count, unless the voters make up the majority. Members also include nodes embedded
  /// in programs. Those may be short-lived, so they do not count towards the lower bound.
  private static List<Finding> checkMinimum(List<ReplicaStatus> replicas, List<Mark> marks) {
    Set<String> members = new TreeSet<>();
    replicas.forEach(each -> each.replicas().forEach(replica -> members.add(replica.member())));
    replicas.forEach(each -> members.add(each.agent()));
    for (ReplicaStatus each : replicas) {
      Integer minimum = each.minimum();
      Mark weakest = Mark.weakestCounted(marks, minimum == null ? 1 : minimum);
      long counting = marks.stream().filter(it -> it.mayVote() && it.isAtLeast(weakest)).count();
      if (minimum != null && minimum > members.size()) {
        return List.of(
            Finding.note(
                CHECK,
                ("%s has --crdt-replicas %d, but the cluster has %s, so calls with "
                        + "consistency `all` fail and the metadata of former writers is not "
                        + "cleaned up: start the missing agents, or restart the agents with a "
                        + "lower number")
                    .formatted(each.agent(), minimum, Words.count(members.size(), "replica"))));
      } else if (minimum != null && minimum < counting && each.voters() == null) {
        return List.of(
            Finding.note(
                CHECK,
                ("%s has --crdt-replicas %d, but %d agents count in a majority. If its "
                        + "directory is emptied or restored, it can mistake a minority for a "
                        + "majority: restart it with --crdt-replicas set to that number")
                    .formatted(each.agent(), minimum, counting)));
      }
    }
    return List.of();
  }

  private static Finding checkDigests(List<ReplicaStatus> replicas) {
    ReplicaStatus first = replicas.getFirst();
    if (replicas.stream().allMatch(each -> each.digest().equals(first.digest()))) {
      return Finding.ok(
          CHECK,
          "%s on %s, with the same digest"
              .formatted(
                  Words.count(first.objects(), "object"), Words.count(replicas.size(), "agent")));
    }
    return Finding.note(
        CHECK,
        ("the replicas differ, by up to %s at their last comparison. This is normal "
                + "during writes; if it persists, run `dcore crdt status` and `dcore reachability`")
            .formatted(Words.count(lagMax(replicas), "update")));
  }

  private static long lagMax(List<ReplicaStatus> replicas) {
    return replicas.stream()
        .flatMap(each -> each.replicas().stream())
        .mapToLong(each -> Math.max(each.behind(), each.ahead()))
        .max()
        .orElse(0);
  }

  /// Returns the members that no agent can reach.
  private static Set<String> unreachable(List<ReplicaStatus> replicas) {
    List<ReplicaInfo> all = replicas.stream().flatMap(each -> each.replicas().stream()).toList();
    Set<String> unreachable = new TreeSet<>(all.stream().map(ReplicaInfo::member).toList());
    all.stream()
        .filter(ReplicaInfo::reachable)
        .map(ReplicaInfo::member)
        .forEach(unreachable::remove);
    replicas.stream().map(ReplicaStatus::agent).forEach(unreachable::remove);
    return unreachable;
  }
}
