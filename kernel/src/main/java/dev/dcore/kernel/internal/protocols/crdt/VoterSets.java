package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.protocols.crdt.Census.Shortage;
import dev.dcore.kernel.internal.replica.voters.VoterList;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The sets of voters of which a quorum needs a majority each. There is one, except while the data
/// moves to new voters ([VoterChange]). Until the first set is complete, the [Census] takes the
/// place of an earlier set.
///
/// Replicas save their sets, and merge those that come with each request and reply. A complete set
/// replaces all earlier ones. Voters are counted by id, so a member that returns with an empty disk
/// counts only in a new set.
final class VoterSets {
  private final Storage storage;
  private final Runnable onChanged;

  /// In ascending order. Only the first can be complete.
  private List<VoterSet> sets = List.of();

  private @Nullable VoterSet complete;
  private VoterList ofStore = VoterList.NONE;
  private long changes;

  VoterSets(Storage storage, Runnable onChanged) {
    this.storage = storage;
    this.onChanged = onChanged;
  }

  void load() throws MalformedFrame {
    byte[] saved = storage.saved(Formats.VOTERS_KEY);
    if (saved != null) {
      adopt(Formats.VOTER_SETS.decode(saved));
    }
  }

  List<VoterSet> all() {
    return sets;
  }

  /// Returns the complete set, or null while the [Census] still counts.
  @Nullable VoterSet complete() {
    return complete;
  }

  /// Returns the voters of the complete set, if there is one.
  List<VoterList.Voter> keepers() {
    return complete == null
        ? List.of()
        : complete.voters().stream().map(it -> new VoterList.Voter(it.id(), it.name())).toList();
  }

  /// Returns the names of the voters that count, or nothing while the [Census] still does.
  List<String> names() {
    return sets.stream()
        .filter(_ -> complete != null)
        .flatMap(set -> set.voters().stream())
        .map(voter -> voter.name().isEmpty() ? voter.id().toString() : voter.name())
        .distinct()
        .sorted()
        .toList();
  }

  /// Returns a number that grows when a set is added or becomes complete.
  long changes() {
    return changes;
  }

  /// Returns the voters that this node last heard of from the store.
  VoterList ofStore() {
    return ofStore;
  }

  void useVoters(VoterList list) {
    ofStore = list.voters().isEmpty() ? ofStore : list;
  }

  /// Returns whether the store has voters, and this member is not one of them.
  boolean isLearner(NodeId id) {
    return !ofStore.voters().isEmpty()
        && ofStore.voters().stream().noneMatch(it -> it.id().equals(id));
  }

  boolean knowsVoters() {
    return !sets.isEmpty() || !ofStore.voters().isEmpty();
  }

  void merge(List<VoterSet> theirs) {
    if (theirs.isEmpty() || theirs.equals(sets)) {
      return;
    }
    TreeMap<VoterSet, VoterSet> merged = new TreeMap<>(VoterSet.ORDER);
    sets.forEach(set -> merged.put(set, set));
    theirs.forEach(set -> merged.merge(set, set, (ours, its) -> ours.withReady(its.ready())));
    List<VoterSet> needed = new ArrayList<>();
    for (VoterSet set : merged.values()) {
      if (set.isComplete()) {
        needed.clear();
      }
      needed.add(set);
    }
    if (!needed.equals(sets)) {
      adopt(needed);
      storage.put(Formats.VOTERS_KEY, Formats.VOTER_SETS.encode(sets));
      onChanged.run();
    }
  }

  private void adopt(List<VoterSet> needed) {
    // The complete set keeps its instance, so that a late voter does not look like a change.
    VoterSet first = needed.isEmpty() ? null : needed.getFirst();
    boolean completed =
        first != null
            && first.isComplete()
            && (complete == null || VoterSet.ORDER.compare(complete, first) != 0);
    complete = completed ? first : complete;
    changes += completed || needed.size() != sets.size() ? 1 : 0;
    sets = List.copyOf(needed);
  }

  /// Returns why these members are not a majority of each set, or null if they are. Any level other
  /// than `MAJORITY` only has to overlap every majority.
  @Nullable Shortage shortage(Consistency level, Collection<NodeId> present) {
    List<VoterSet> needed = sets;
    if (complete == null && !ofStore.voters().isEmpty()) {
      // New members that have heard of no set must not be a majority among themselves.
      needed = new ArrayList<>(sets);
      needed.add(VoterSet.of(0, ofStore));
    }
    for (VoterSet set : needed.reversed()) {
      int size = set.voters().size();
      int required = level.equals(Consistency.MAJORITY) ? set.majority() : Math.ceilDiv(size, 2);
      int found = set.countAmong(present);
      if (found < required) {
        boolean isFormer = !set.ids().equals(needed.getLast().ids());
        return new Shortage(required, size, found, isFormer ? Shortage.FORMER : Shortage.VOTERS);
      }
    }
    return null;
  }
}
