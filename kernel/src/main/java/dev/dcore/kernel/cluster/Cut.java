package dev.dcore.kernel.cluster;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.identity.NodeId;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/// A membership change: all removals and additions between one [StableView] and the next. The
/// members agree on it with Paxos. The paper on the Rapid membership protocol calls it a
/// multi-process cut (section 4.2).
///
/// @param removed the indexes of the removed members in the old view, as written by
///   [BitSet#toByteArray]; must not be modified
/// @param added the admitted processes, in ascending order of id. A restarted node is both removed
///   and added
@Internal
public record Cut(byte[] removed, List<Newcomer> added) {
  /// Maximum number of members in a cut: ten times the largest supported cluster.
  private static final int MEMBERS_MAX = 100_000;

  /// @throws IllegalArgumentException if the cut is too large or `added` is not sorted
  public Cut {
    added = List.copyOf(added);
    if (removed.length > MEMBERS_MAX / Byte.SIZE || added.size() > MEMBERS_MAX) {
      throw new IllegalArgumentException("a cut may have at most " + MEMBERS_MAX + " members");
    }
    NodeId last = NodeId.NONE;
    for (Newcomer each : added) {
      if (each.id().compareTo(last) <= 0) {
        throw new IllegalArgumentException("a cut's new members must be sorted by id");
      }
      last = each.id();
    }
  }

  public static Cut of(BitSet removed, List<Newcomer> added) {
    return new Cut(removed.toByteArray(), added);
  }

  /// Returns the indexes of the removed members in the old view.
  public BitSet removedIndexes() {
    return BitSet.valueOf(removed);
  }

  /// Compares `removed` by content.
  @Override
  public boolean equals(Object other) {
    return other instanceof Cut cut
        && Arrays.equals(cut.removed, removed)
        && cut.added.equals(added);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(removed) * 31 + added.hashCode();
  }
}
