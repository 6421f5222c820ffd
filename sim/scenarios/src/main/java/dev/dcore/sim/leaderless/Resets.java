package dev.dcore.sim.leaderless;

import dev.dcore.sim.crdt.Update;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A checker for [CrdtScenario]. It verifies that deleting a CRDT counter removes all additions
/// that the deleting replica had seen. `docs/reference/guarantees.md` names two exceptions:
///
/// - If a member adds to the counter concurrently with the deletion, that member's other additions
///   since its last start also survive.
/// - A deletion can be lost if version vector entries are garbage-collected (*retired*) without
///   waiting for the deleting member. Such a member is called *exposed*; see [Exposure].
///
/// Whether an exception applies depends on later events. So it is only at the end of the run that
/// [#settle] records in the operation history what each deletion had to remove.
final class Resets {
  /// One addition to the counter.
  ///
  /// @param incarnation how many times the member had started
  /// @param knownDeleted the additions that the member already knew to be deleted
  private record Addition(Replica member, int incarnation, List<Long> knownDeleted) {}

  /// One deletion of the counter.
  ///
  /// @param seen the additions that the member had seen when it deleted the counter
  private record Deletion(Replica member, List<Long> seen, Update<Long> update) {}

  private final Exposure exposure;
  private final Map<Long, Addition> additions = new LinkedHashMap<>();
  private final List<Deletion> deletions = new ArrayList<>();

  /// The deletions from this index on may not have reached all members.
  private int replicatedCount;

  /// The deletions that garbage collection could lose before the replicas next converge.
  private final Set<Deletion> atRisk = new LinkedHashSet<>();

  /// The deletions that may legitimately have been lost, and are therefore not checked.
  private final Set<Deletion> excused = new LinkedHashSet<>();

  /// The members that every replica knows of. A member is added when the replicas converge, and is
  /// removed when it loses its disk.
  private final Set<Replica> known = new LinkedHashSet<>();

  private boolean anyRetired;

  Resets(Exposure exposure) {
    this.exposure = exposure;
  }

  void onAdding(Replica member, long addition) {
    additions.put(
        addition, new Addition(member, member.process.starts(), member.removedValues(Data.QUOTA)));
  }

  void onDeleting(Replica member, List<Long> seen, Update<Long> update) {
    deletions.add(new Deletion(member, seen, update));
    if (exposure.isExposed(member) || !known.contains(member)) {
      atRisk.add(deletions.getLast());
    }
  }

  void onExposed(Replica member) {
    deletions.stream()
        .skip(replicatedCount)
        .filter(each -> each.member == member)
        .forEach(atRisk::add);
  }

  void onDiskLost(Replica member) {
    known.remove(member);
    onExposed(member);
  }

  void onRetired() {
    anyRetired = true;
  }

  /// Records that all replicas have converged.
  void onConverged(List<Replica> members) {
    if (anyRetired) {
      excused.addAll(atRisk);
    }
    atRisk.clear();
    replicatedCount = deletions.size();
    known.addAll(members);
  }

  /// Tells the history which additions each deletion must have removed.
  ///
  /// @param remaining the additions that the counter's final value includes
  void settle(List<Long> remaining) {
    for (Deletion deletion : deletions) {
      if (!excused.contains(deletion)) {
        List<Long> unseen = new ArrayList<>(remaining);
        unseen.removeAll(deletion.seen);
        List<Long> removed = new ArrayList<>(deletion.seen);
        removed.removeIf(id -> unseen.stream().anyMatch(unseenId -> keepsAlive(unseenId, id)));
        var _ = deletion.update.replacesAtLeast(removed);
      }
    }
  }

  /// Returns whether an addition that was concurrent with a deletion keeps an earlier addition
  /// alive. A counter stores one subtotal per incarnation of a member. The concurrent addition
  /// rewrites that subtotal, which includes the incarnation's earlier additions unless it knew them
  /// to be deleted.
  private boolean keepsAlive(long concurrentId, long earlierId) {
    Addition concurrent = additions.get(concurrentId);
    Addition earlier = additions.get(earlierId);
    return concurrent != null
        && earlier != null
        && concurrent.member == earlier.member
        && concurrent.incarnation == earlier.incarnation
        && !concurrent.knownDeleted.contains(earlierId);
  }
}
