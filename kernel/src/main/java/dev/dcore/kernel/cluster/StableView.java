package dev.dcore.kernel.cluster;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.base.Mix;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A list of members that the cluster has agreed on. Immutable.
///
/// Views form a numbered chain, called a *lineage*. Each view is chosen by a majority of the
/// previous view's members. Two views with the same lineage and number have the same members on
/// every node.
///
/// A member is identified by its node id and its *boot number*, which increases each time the node
/// restarts.
@Api
public final class StableView {
  private static final int MARK_BITS = 7;

  /// The number of distinct values that [#lineageMark] can return.
  private static final int LINEAGES = 127;

  private static final int HASH_BITS = 35;

  private final long lineage;
  private final long number;
  private final List<StableMember> members;
  private final long digest;

  /// Creates a view.
  ///
  /// @param lineage the id of the chain that the view belongs to; see [#lineageOf]
  /// @param number the view's position in the chain, starting at 1
  /// @param members one or more members, in ascending order of id
  /// @throws IllegalArgumentException if an argument is out of range or the members are not sorted
  ///
  /// @hidden
  @Internal
  public StableView(long lineage, long number, List<StableMember> members) {
    this.lineage = lineage;
    this.number = number;
    this.members = List.copyOf(members);
    if (lineage <= 0 || number < 1 || members.isEmpty()) {
      throw new IllegalArgumentException(
          "a view needs a positive lineage and number, and at least one member");
    }
    long mixed = Mix.combine(lineage, number);
    NodeId last = NodeId.NONE;
    for (StableMember each : members) {
      if (each.id().compareTo(last) <= 0 || each.since() > number) {
        throw new IllegalArgumentException(
            "a view's members must be sorted by id, and must not have been added in a later view");
      }
      last = each.id();
      mixed = Mix.combine(Mix.combine(mixed + each.since(), each.boot()), last.high() ^ last.low());
    }
    this.digest = mixed;
  }

  /// Creates a view, for example to return it from a fake in a test.
  ///
  /// @param lineage the id of the lineage, which must be positive
  /// @param number the view's position in the lineage, starting at 1
  /// @param boots the boot number (1 or more) of each member. The map must not be empty.
  public static StableView of(long lineage, long number, Map<NodeId, Long> boots) {
    List<StableMember> members = new ArrayList<>();
    new TreeMap<>(boots).forEach((id, boot) -> members.add(new StableMember(id, boot, 1)));
    return new StableView(lineage, number, members);
  }

  /// Returns the id of the n-th lineage that the process `founder` starts.
  ///
  /// When nodes of two lineages meet, they switch to the lineage with the lower id. The high bits
  /// of the id are the founder's boot number. An existing lineage therefore wins over any lineage
  /// that the same node starts after a restart.
  static long lineageOf(NodeIdentity founder, long nth) {
    long mixed = Mix.combine(Mix.combine(founder.id().high(), founder.id().low()), nth);
    return (founder.boot() << HASH_BITS) | (mixed >>> (Long.SIZE - HASH_BITS));
  }

  /// Returns the first view of a new lineage. The founder is its only member.
  ///
  /// @hidden
  @Internal
  public static StableView founding(NodeIdentity founder, long nth) {
    return new StableView(
        lineageOf(founder, nth), 1, List.of(new StableMember(founder.id(), founder.boot(), 1)));
  }

  /// Returns the id of the chain of views that this one belongs to. Numbers of different lineages
  /// are not comparable.
  public long lineage() {
    return lineage;
  }

  /// Returns this view's position in its lineage, starting at 1.
  public long number() {
    return number;
  }

  /// Returns the members in ascending order of id.
  ///
  /// @hidden
  @Internal
  public List<StableMember> members() {
    return members;
  }

  /// Returns the members' ids, in ascending order.
  public List<NodeId> ids() {
    return members.stream().map(StableMember::id).toList();
  }

  /// Returns the number of members, which is at least 1.
  public int size() {
    return members.size();
  }

  /// Returns a hash of the lineage, the number and the members.
  public long digest() {
    return digest;
  }

  /// Returns the size of a majority of this view's members.
  public int quorum() {
    return members.size() / 2 + 1;
  }

  /// Returns whether the view lists the node with this boot number. A restarted node has a higher
  /// boot number, and is a different member.
  public boolean contains(NodeId id, long boot) {
    int index = indexOf(id);
    return index >= 0 && members.get(index).boot() == boot;
  }

  /// Returns the index of a node, whatever its boot number, or -1 if it is not listed.
  ///
  /// @hidden
  @Internal
  public int indexOf(NodeId id) {
    int low = 0;
    int high = members.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order = members.get(middle).id().compareTo(id);
      if (order == 0) {
        return middle;
      }
      if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -1;
  }

  /// Returns the view's *mark*, a short hash that is sent with pings so that nodes notice when
  /// their views differ. It is never 0. Two views of the same lineage always have different marks
  /// if their numbers differ by less than 128. Views of different lineages usually have different
  /// marks too.
  ///
  /// @hidden
  @Internal
  public int mark() {
    return (int) (number & ((1 << MARK_BITS) - 1)) << MARK_BITS | lineageMark();
  }

  /// Returns the hash of the lineage, which forms the low bits of [#mark].
  ///
  /// @hidden
  @Internal
  public int lineageMark() {
    return 1 + (int) Long.remainderUnsigned(Mix.finish(lineage), LINEAGES);
  }

  /// Returns whether a cut (a set of membership changes) can be applied to this view. The members
  /// that it removes must exist, and the result must not be empty or list a node twice. The cut
  /// also must not replace a member with an earlier boot of the same node.
  ///
  /// @hidden
  @Internal
  public boolean admits(Cut cut) {
    BitSet removedIndexes = cut.removedIndexes();
    if (removedIndexes.length() > members.size()
        || (removedIndexes.cardinality() == members.size() && cut.added().isEmpty())) {
      return false;
    }
    for (Newcomer each : cut.added()) {
      int index = indexOf(each.id());
      if (index >= 0 && (!removedIndexes.get(index) || members.get(index).boot() > each.boot())) {
        return false;
      }
    }
    return true;
  }

  /// Returns the view that results from a cut.
  ///
  /// @hidden
  @Internal
  public StableView after(Cut cut) {
    Invariant.check(admits(cut), "the cut must be valid for this view");
    BitSet removedIndexes = cut.removedIndexes();
    List<StableMember> next = new ArrayList<>(members.size() + cut.added().size());
    int index = 0;
    for (Newcomer each : cut.added()) {
      while (index < members.size() && members.get(index).id().compareTo(each.id()) <= 0) {
        copyUnlessRemoved(next, removedIndexes, index++);
      }
      next.add(new StableMember(each.id(), each.boot(), number + 1));
    }
    while (index < members.size()) {
      copyUnlessRemoved(next, removedIndexes, index++);
    }
    return new StableView(lineage, number + 1, next);
  }

  private void copyUnlessRemoved(List<StableMember> next, BitSet removedIndexes, int index) {
    if (!removedIndexes.get(index)) {
      next.add(members.get(index));
    }
  }

  /// Compares lineage, number and members.
  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof StableView view
            && view.digest == digest
            && view.lineage == lineage
            && view.number == number
            && view.members.equals(members));
  }

  @Override
  public int hashCode() {
    return Long.hashCode(digest);
  }

  @Override
  public String toString() {
    return "view " + number + " of lineage " + Long.toHexString(lineage) + ", " + size();
  }
}
