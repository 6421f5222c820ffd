package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.crdt.VersionVector.Floor;
import dev.dcore.kernel.identity.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Decides when a replicated counter may be compacted.
///
/// A counter stores one subtotal per writer, each as a separate value (a *sibling*). Once old
/// writers are retired ([Retirement]), their subtotals never change again. *Folding* replaces these
/// subtotals with their sum ([Shares]). The version vector records a retirement as a *floor*, which
/// names a group of writers (a *lineage*) and a cutoff time (an *epoch*).
///
/// A sum cannot be split again. Folding is therefore unsafe while a deletion may still arrive that
/// removes some of the subtotals but not the others. A member can make such a partial deletion only
/// before it learns of the floor, because afterwards it has seen all the subtotals.
///
/// So this replica folds only after it has pulled from every member by anti-entropy ([Repair]), at
/// a time when that member already knew the floor. By then it has received every partial deletion.
final class Folding {
  /// A counter with more siblings than this is *crowded*, and is folded by a periodic task.
  /// Normally a counter is folded when it is incremented, but a member that has just started cannot
  /// fold yet. Without the task, a counter that is only incremented at startup would grow until it
  /// reached its size limit.
  private static final int CROWDED_SIBLINGS = 32;

  /// Maximum number of crowded counters that are folded per period. Any others are noticed again at
  /// their next change.
  private static final int CROWDED_ROWS_MAX = 256;

  private final NodeId self;
  private final Replica replica;
  private final Roster roster;
  private final Peers peers;

  /// For each member, the floors that it knew at the start of our last completed anti-entropy round
  /// with it.
  private final Map<NodeId, VersionVector> floorsByMember = new LinkedHashMap<>();

  private final Set<Key> crowded = new LinkedHashSet<>();

  Folding(NodeId self, Replica replica, Roster roster, Peers peers) {
    this.self = self;
    this.replica = replica;
    this.roster = roster;
    this.peers = peers;
    replica.observe((_, row) -> onChanged(row));
  }

  private void onChanged(Row row) {
    if (row.siblings().size() > CROWDED_SIBLINGS
        && crowded.size() < CROWDED_ROWS_MAX
        && row.key().kind().equals(Optional.of(Kind.COUNTER))) {
      crowded.add(row.key());
    }
  }

  /// Returns the crowded counters that have changed since the last call.
  List<Key> takeCrowded() {
    List<Key> keys = List.copyOf(crowded);
    crowded.clear();
    return keys;
  }

  /// Records a completed anti-entropy round with a member.
  void onPulled(NodeId member, VersionVector theirs) {
    floorsByMember.put(member, new VersionVector(List.of(), theirs.floors()));
    floorsByMember.keySet().retainAll(others());
  }

  /// Returns the floors below which these siblings can now be folded safely.
  List<Floor> floors(List<Sibling> siblings) {
    List<Floor> floors = new ArrayList<>();
    for (Floor floor : replica.seen().floors()) {
      long epoch = Shares.foldable(siblings, floor) ? lowestKnownFloor(floor) : 0;
      if (epoch > 0 && Shares.foldable(siblings, new Floor(floor.lineage(), epoch))) {
        floors.add(new Floor(floor.lineage(), epoch));
      }
    }
    return floors;
  }

  /// Returns the lowest floor of this lineage among all members, as far as this replica knows.
  private long lowestKnownFloor(Floor floor) {
    long epoch = floor.epoch();
    for (NodeId member : others()) {
      VersionVector theirs = floorsByMember.getOrDefault(member, VersionVector.EMPTY);
      epoch = Math.min(epoch, theirs.floor(floor.lineage()));
    }
    return epoch;
  }

  private Set<NodeId> others() {
    Set<NodeId> others = new LinkedHashSet<>(roster.ids());
    peers.live().stream().map(Member::id).forEach(others::add);
    others.remove(self);
    return others;
  }
}
