package dev.dcore.kernel.internal.membership;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.Temporary;
import dev.dcore.kernel.identity.Metadata;
import java.util.Collection;

/// What a member has said about its disk, from the most durable to the least. Votes, quorums of
/// replicated data and write-offs all count members by [#weakestCounted].
public enum Mark {
  LASTING,

  /// The member has said nothing. Its disk may last or not.
  NONE,

  /// The member holds no copy of the store, and is not temporary.
  WITHOUT_REPLICA,

  TEMPORARY;

  public static Mark of(Member member) {
    return of(member.metadata());
  }

  public static Mark of(Metadata tags) {
    if (Temporary.grace(tags).isPresent()) {
      return TEMPORARY;
    }
    if (Flag.WITHOUT_REPLICA.marks(tags)) {
      return WITHOUT_REPLICA;
    }
    return Flag.LASTING.marks(tags) ? LASTING : NONE;
  }

  public boolean isAtLeast(Mark other) {
    return compareTo(other) <= 0;
  }

  public boolean mayVote() {
    return isAtLeast(NONE);
  }

  /// Returns the weakest mark that counts among these members: the lasting ones alone if there are
  /// enough of them, and otherwise all that may vote. The others count only if nobody may vote.
  ///
  /// @param expected how many members the cluster was told to expect. While fewer are marked as
  ///   lasting, such as during the rolling restart that marks them, unmarked members count too
  public static Mark weakestCounted(Collection<Mark> members, int expected) {
    if (members.stream().filter(LASTING::equals).count() >= Math.max(1, expected)) {
      return LASTING;
    }
    return members.stream()
        .min(Mark::compareTo)
        .map(best -> best.mayVote() ? NONE : best)
        .orElse(NONE);
  }
}
