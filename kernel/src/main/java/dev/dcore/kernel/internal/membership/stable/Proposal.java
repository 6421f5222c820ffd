package dev.dcore.kernel.internal.membership.stable;

import dev.dcore.kernel.cluster.Cut;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// The proposer's state for one Paxos ballot ("Paxos Made Simple", section 2.2). The value to
/// decide is the next membership change, called a [Cut].
///
/// ```text
///   preparing --majority promises--> accepting --majority accepts--> decided
/// ```
///
/// Invariant: a ballot proposes at most one value. If any promise reports an accepted value, the
/// proposer must adopt the value with the highest ballot. Otherwise it proposes its own cut.
final class Proposal {
  private final StableView view;
  private final long ballot;

  /// The proposer's own cut.
  private final Cut ownCut;

  /// The indexes of the members that have promised.
  private final BitSet promises = new BitSet();

  /// The indexes of the members that have accepted. The proposer is counted from the start,
  /// although it casts its own vote last.
  private final BitSet votes = new BitSet();

  /// The highest ballot among the accepted values that the promises have reported, or
  /// [Ballot#NONE].
  private long adoptedBallot;

  /// The value accepted in [#adoptedBallot], or null.
  private @Nullable Cut adoptedCut;

  /// The value of phase 2. Null during phase 1, and never changed once set.
  private @Nullable Cut proposed;

  private int retransmissions;

  Proposal(StableView view, long ballot, Cut ownCut) {
    this.view = view;
    this.ballot = ballot;
    this.ownCut = ownCut;
    // The lowest ballot skips phase 1, because no value can have been accepted before it.
    if (Ballot.isFirst(ballot)) {
      proposed = ownCut;
    }
  }

  long ballot() {
    return ballot;
  }

  Cut ownCut() {
    return ownCut;
  }

  boolean preparing() {
    return proposed == null;
  }

  /// Returns whether a promise reported an accepted value, which the proposer is then bound to
  /// adopt.
  boolean isBound() {
    return adoptedCut != null;
  }

  /// Returns the value of phase 2.
  Cut proposed() {
    return Invariant.present(proposed, "phase 2 must have a proposed value");
  }

  /// Counts a retransmission, and returns the total.
  int countRetransmission() {
    return ++retransmissions;
  }

  /// Returns whether the member has replied in the current phase.
  boolean hasAnswered(int index) {
    return preparing() ? promises.get(index) : votes.get(index);
  }

  /// Records a promise.
  ///
  /// @param accepted the ballot in which the member accepted `cut`, or 0
  /// @return whether this promise completes phase 1
  boolean onPromise(int index, long accepted, @Nullable Cut cut) {
    if (!preparing()) {
      return false;
    }
    promises.set(index);
    if (accepted > adoptedBallot && cut != null && view.admits(cut)) {
      adoptedBallot = accepted;
      adoptedCut = cut;
    }
    if (promises.cardinality() < view.quorum()) {
      return false;
    }
    proposed = adoptedCut == null ? ownCut : adoptedCut;
    return true;
  }

  /// Counts a vote, and returns whether the votes are a majority.
  boolean onVote(int index) {
    Invariant.check(!preparing(), "a vote must not be counted during phase 1");
    votes.set(index);
    return votes.cardinality() >= view.quorum();
  }
}
