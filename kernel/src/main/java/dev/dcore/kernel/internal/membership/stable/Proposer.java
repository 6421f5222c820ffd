package dev.dcore.kernel.internal.membership.stable;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.cluster.Cut;
import dev.dcore.kernel.cluster.StableMember;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.internal.base.Invariant;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Decides when this member proposes a membership change (a [Cut]) to the current *view*, which is
/// the agreed list of members. It then drives the [Proposal] through both phases of Paxos.
///
/// The healthy member with the lowest id acts as the distinguished proposer ("Paxos Made Simple",
/// section 2.4). Each member judges for itself who is healthy, using its [CutDetector]. The next
/// healthy members in id order act as backups, and each waits [#TAKEOVER_NANOS] longer than the
/// previous one before it proposes. So usually only one member proposes, but safety does not depend
/// on that.
///
/// Invariant: at most one proposal is in flight, and no ballot is used twice in a view. The
/// proposer is the last to accept its own cut: it does so only when its vote completes a majority.
final class Proposer {
  /// The retransmission interval.
  static final long RETRANSMIT_NANOS = Duration.ofSeconds(1).toNanos();

  /// A member delays its proposal by this long for each healthy member that has a lower id.
  private static final long TAKEOVER_NANOS = Duration.ofSeconds(4).toNanos();

  /// Only this many healthy members, those with the lowest ids, run cut detection.
  static final int CANDIDATES = 5;

  /// A ballot is abandoned after this many retransmissions.
  private static final int RETRANSMISSIONS_MAX = 4;

  private final HeldView heldView;
  private final CutDetector detector;
  private final Choice backOff;

  /// This process's acceptor for the current view, shared with [Stable].
  private Acceptor acceptor = new Acceptor();

  /// The ballot in flight, or null.
  private @Nullable Proposal proposal;

  /// A chosen cut that [#takeDecision] has not returned yet, or null.
  private @Nullable Cut decision;

  /// Whether this view's first ballot has been used. That ballot belongs to the member with the
  /// lowest id. It skips phase 1, because nothing can have been accepted before it.
  private boolean firstBallotUsed;

  /// The highest ballot that any acceptor has reported when it refused a request in this view.
  private long highestSeen;

  /// The time since which the detector has had a cut to propose, or [Long#MAX_VALUE] if it has
  /// none.
  private long cutReadySince = Long.MAX_VALUE;

  /// The end of the backoff after an abandoned ballot.
  private long notBefore = Long.MIN_VALUE;

  Proposer(HeldView heldView, CutDetector detector, Choice backOff) {
    this.heldView = heldView;
    this.detector = detector;
    this.backOff = backOff;
  }

  /// Starts over for a newly installed view.
  void reset(Step step, Acceptor newAcceptor) {
    if (proposal != null) {
      step.cancel(StableTimer.PROPOSAL);
    }
    acceptor = newAcceptor;
    proposal = null;
    firstBallotUsed = false;
    highestSeen = Ballot.NONE;
    cutReadySince = Long.MAX_VALUE;
    notBefore = Long.MIN_VALUE;
    detector.reset();
  }

  /// Returns and clears the chosen cut, or returns null.
  @Nullable Cut takeDecision() {
    Cut taken = decision;
    decision = null;
    return taken;
  }

  /// Checks whether the membership needs to change, and proposes the cut once this member's delay
  /// has passed.
  ///
  /// @return whether the caller should call this method again soon
  boolean consider(Step step) {
    StableView view = Invariant.present(heldView.view(), "a member must have a view");
    if (proposal != null) {
      return true;
    }
    int rank = proposerRank(step, view);
    if (rank >= CANDIDATES) {
      return false;
    }
    if (!isHealthy(step, view, heldView.index())) {
      return true;
    }
    Cut cut = detector.detect(step, view);
    if (cut == null) {
      cutReadySince = Long.MAX_VALUE;
      return detector.needsRecheck();
    }
    cutReadySince = Math.min(cutReadySince, step.nowNanos());
    boolean due =
        step.nowNanos() - cutReadySince >= rank * TAKEOVER_NANOS && step.nowNanos() >= notBefore;
    if (due && isQuorumReachable(step, view)) {
      propose(step, view, cut);
    }
    return true;
  }

  void onPromise(Step step, int index, StableMessage.Promise promise) {
    Proposal current = proposal;
    if (current != null
        && current.ballot() == promise.ballot()
        && current.onPromise(index, promise.accepted(), promise.cut())) {
      beginSecondPhase(step, current);
    }
  }

  void onAccepted(Step step, int index, StableMessage.Accepted accepted) {
    Proposal current = proposal;
    if (current != null
        && current.ballot() == accepted.ballot()
        && !current.preparing()
        && current.onVote(index)) {
      decide(step, current);
    }
  }

  void onRefused(Step step, StableMessage.Refused refused) {
    highestSeen = Math.max(highestSeen, refused.promised());
    Proposal current = proposal;
    if (current != null && refused.promised() > current.ballot()) {
      abandon(step, current, "a higher ballot");
    }
  }

  /// Retransmits the current phase, or abandons the ballot.
  void onRetry(Step step) {
    Proposal current = proposal;
    if (current == null) {
      return;
    }
    StableView view = Invariant.present(heldView.view(), "a proposal requires a view");
    if (current.countRetransmission() > RETRANSMISSIONS_MAX) {
      abandon(step, current, "no majority answered");
    } else if (!current.isBound() && !detector.supports(step, view, current.ownCut())) {
      // The proposer is not bound to a cut from an earlier ballot, and its own cut is no longer
      // justified.
      abandon(step, current, "the evidence has changed");
    } else {
      sendToUnanswered(step, current);
    }
  }

  /// Returns the number of healthy members with a lower id than this one, up to [#CANDIDATES].
  private int proposerRank(Step step, StableView view) {
    int healthy = 0;
    for (int index = 0; index < heldView.index() && healthy < CANDIDATES; index++) {
      healthy += isHealthy(step, view, index) ? 1 : 0;
    }
    return healthy;
  }

  private boolean isHealthy(Step step, StableView view, int index) {
    return detector.judge(step, view, view.members().get(index)) == CutDetector.Verdict.HEALTHY;
  }

  /// Returns whether a majority seems reachable. A minority does not propose, because it cannot
  /// decide.
  private boolean isQuorumReachable(Step step, StableView view) {
    int reachable = 0;
    for (StableMember member : view.members()) {
      if (detector.judge(step, view, member) != CutDetector.Verdict.GONE) {
        reachable++;
      }
    }
    return reachable >= view.quorum();
  }

  private void propose(Step step, StableView view, Cut cut) {
    boolean first = heldView.index() == 0 && !firstBallotUsed && highest() == Ballot.NONE;
    long ballot =
        first ? Ballot.of(0, 0) : Ballot.of(Ballot.round(highest()) + 1, heldView.index());
    firstBallotUsed |= first;
    Proposal next = new Proposal(view, ballot, cut);
    proposal = next;
    Invariant.check(acceptor.promise(ballot), "a new ballot must be the highest seen so far");
    if (!next.preparing()) {
      beginSecondPhase(step, next);
    } else if (next.onPromise(heldView.index(), acceptor.accepted(), acceptor.cut())) {
      beginSecondPhase(step, next);
    } else {
      sendToUnanswered(step, next);
    }
  }

  private void beginSecondPhase(Step step, Proposal current) {
    if (abandonIfPreempted(step, current)) {
      return;
    }
    Cut cut = current.proposed();
    step.trace(
        new StableTrace.Proposed(
            Invariant.present(heldView.view(), "a proposal requires a view").number(),
            current.ballot(),
            cut.removedIndexes().cardinality(),
            cut.added().size(),
            current.isBound()));
    // The proposer's vote is counted now, and cast in decide().
    if (current.onVote(heldView.index())) {
      decide(step, current);
    } else {
      sendToUnanswered(step, current);
    }
  }

  /// Casts the proposer's own vote, which completes the majority.
  ///
  /// The proposer votes last so that it cannot impose a cut that no other member supports. If it
  /// had accepted the cut earlier, it would report the cut in phase 1 of a later ballot. Paxos
  /// would then force the other members to accept the cut, even though they have seen no reason for
  /// it.
  private void decide(Step step, Proposal current) {
    if (!abandonIfPreempted(step, current)) {
      acceptor.accept(current.ballot(), current.proposed());
      decision = current.proposed();
    }
  }

  /// Abandons the ballot if this member has promised a higher one, and returns whether it has.
  private boolean abandonIfPreempted(Step step, Proposal current) {
    boolean preempted = acceptor.promised() > current.ballot();
    if (preempted) {
      abandon(step, current, "this node has promised a higher ballot");
    }
    return preempted;
  }

  private void sendToUnanswered(Step step, Proposal current) {
    StableView view = Invariant.present(heldView.view(), "a proposal requires a view");
    StableMessage message =
        current.preparing()
            ? new StableMessage.Prepare(view.lineage(), view.number(), current.ballot())
            : new StableMessage.Accept(
                view.lineage(),
                view.number(),
                current.ballot(),
                current.isBound(),
                current.proposed());
    for (int index = 0; index < view.size(); index++) {
      if (index != heldView.index() && !current.hasAnswered(index)) {
        step.send(view.members().get(index).id(), message);
      }
    }
    step.timerIn(StableTimer.PROPOSAL, RETRANSMIT_NANOS);
  }

  private void abandon(Step step, Proposal current, String reason) {
    StableView view = Invariant.present(heldView.view(), "a proposal requires a view");
    step.trace(new StableTrace.ProposalDropped(view.number(), current.ballot(), reason));
    step.cancel(StableTimer.PROPOSAL);
    proposal = null;
    // A random backoff keeps duelling proposers from preempting each other forever.
    notBefore = step.nowNanos() + backOff.between(RETRANSMIT_NANOS, 4 * RETRANSMIT_NANOS);
  }

  private long highest() {
    return Math.max(highestSeen, acceptor.promised());
  }
}
