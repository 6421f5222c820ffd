package dev.dcore.kernel.internal.membership.stable;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.base.Protocol;
import dev.dcore.kernel.cluster.Cut;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.membership.Members;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// One node's part in agreeing on a sequence of member lists ([StableView]), as in Rapid. SWIM
/// supplies the evidence, and one Paxos instance per view decides the [Cut], the change to the next
/// view. A *lineage* is a chain of such views. A node without a usable view may found a new one.
///
/// This class routes each input to its component, answers as a Paxos acceptor, and installs the
/// views that are decided.
///
/// Invariant: [#acceptor] belongs to the installed view, and votes only if that view lists this
/// process.
///
/// ```text
///    MemberChanged, Doubted      Prepare, Accept        Promise, Accepted       Announce, Pull
///             |                        |                       |                      |
///             v                        v                       v                      v
///    Doubts, CutDetector -------> Acceptor <------------- Proposer -- decided -> ViewDissemination
///             |                                                |                      |
///         Bootstrap -------------------> HeldView <------------+----------------------+
/// ```
public final class Stable implements Protocol<StableInput, StableEffect> {
  /// How often the node checks whether to propose a cut, as long as a change may be pending.
  private static final long CHECK_INTERVAL_NANOS = Duration.ofMillis(500).toNanos();

  /// The placeholder in the promise of an acceptor that has accepted no value.
  private static final Cut NO_VALUE = new Cut(new byte[0], List.of());

  private final Members members;
  private final ViewFactory views;
  private final HeldView heldView;
  private final QuorumLoss quorumLoss;
  private final Doubts doubts = new Doubts();
  private final Probation probation = new Probation();
  private final CutDetector detector;
  private final Proposer proposer;
  private final Bootstrap bootstrap = new Bootstrap();
  private final ViewDissemination dissemination;
  private Phase phase = Phase.STARTING;

  /// Whether the `CONSIDER` timer is set.
  private boolean checkScheduled;

  /// The acceptor state that this process had when it left each of its earlier lineages. It is
  /// needed if the process returns to one of them. See [HeldView#left].
  private final Map<Long, Acceptor> formerAcceptors = new LinkedHashMap<>();

  /// The acceptor for the cut that follows the installed view.
  private Acceptor acceptor = new Acceptor();

  /// Counts the lineages that this process has created, so that each gets a different id.
  private long lineagesCreated;

  /// Creates the protocol for one node.
  ///
  /// @param members SWIM's member list on the same node
  public Stable(Members members, Choices choices, ViewFactory views) {
    this.members = members;
    this.views = views;
    this.heldView = new HeldView(views);
    this.quorumLoss = new QuorumLoss(heldView);
    this.detector = new CutDetector(doubts, probation);
    this.proposer = new Proposer(heldView, detector, choices.choice("back-off"));
    this.dissemination = new ViewDissemination(heldView, views);
  }

  @Override
  public void step(long nowNanos, StableInput input, Effects<StableEffect> effects) {
    Step step = new Step(nowNanos, members, effects);
    if (input instanceof StableInput.Start(NodeIdentity identity)) {
      Invariant.check(!heldView.started(), "the protocol was started twice");
      heldView.start(identity);
      return;
    }
    if (!heldView.started() || phase.compareTo(Phase.LEAVING) >= 0) {
      return;
    }
    switch (input) {
      case StableInput.Start _ -> throw new AssertionError("handled above");
      case StableInput.MemberChanged(MemberEvent event) -> onMemberChanged(step, event);
      case StableInput.PhaseChanged(Phase next) -> {
        phase = next;
        bootstrap.onChange(nowNanos);
        scheduleCheck(step);
      }
      case StableInput.Doubted(NodeId accuser, NodeId target, long incarnation) -> {
        doubts.add(nowNanos, accuser, target, incarnation);
        scheduleCheck(step);
      }
      case StableInput.PeerMarked(NodeId peer, int mark) -> onPeerMarked(step, peer, mark);
      case StableInput.Received(NodeId sender, StableMessage message) ->
          onReceived(step, sender, message);
      case StableInput.TimerFired(StableTimer timer) -> onTimer(step, timer);
    }
  }

  private void onMemberChanged(Step step, MemberEvent event) {
    // An event of any kind may reveal that the member has restarted, so pass on all of them.
    quorumLoss.onChange(step, event.member());
    if (event.kind() == MemberEvent.Kind.SUSPECTED || event.kind() == MemberEvent.Kind.DIED) {
      probation.onSuspected(step.nowNanos(), event.member().id(), event.member().incarnation());
    }
    switch (event.kind()) {
      case JOINED, DIED, LEFT, REVIVED, RESTARTED, REPLACED -> {
        bootstrap.onChange(step.nowNanos());
        scheduleCheck(step);
      }
      case SUSPECTED -> scheduleCheck(step);
      case REFUTED, UPDATED, REAPED -> {}
    }
  }

  /// Handles a ping or ack that shows that the peer has a different view. The two nodes then
  /// announce their views to each other, until one adopts the other's.
  ///
  /// @param mark the short hash of the peer's view ([StableView#mark]), or 0 if the peer has no
  ///   view
  private void onPeerMarked(Step step, NodeId peer, int mark) {
    StableView view = heldView.view();
    if (view != null || mark != 0) {
      dissemination.announceTo(step, peer);
    }
  }

  private void onReceived(Step step, NodeId sender, StableMessage message) {
    switch (message) {
      case StableMessage.Prepare prepare -> {
        if (isAcceptorOf(step, sender, prepare.lineage(), prepare.number())) {
          onPrepare(step, sender, prepare);
        }
      }
      case StableMessage.Accept accept -> {
        if (isAcceptorOf(step, sender, accept.lineage(), accept.number())) {
          onAccept(step, sender, accept);
        }
      }
      case StableMessage.Promise promise -> {
        int index = voterIndex(step, sender, promise.lineage(), promise.number());
        if (index >= 0) {
          proposer.onPromise(step, index, promise);
        }
      }
      case StableMessage.Accepted accepted -> {
        int index = voterIndex(step, sender, accepted.lineage(), accepted.number());
        if (index >= 0) {
          proposer.onAccepted(step, index, accepted);
        }
      }
      case StableMessage.Refused refused -> {
        if (voterIndex(step, sender, refused.lineage(), refused.number()) >= 0) {
          proposer.onRefused(step, refused);
        }
      }
      case StableMessage.Announce announce -> {
        boolean acceptedCutWasChosen =
            dissemination.onAnnounce(
                step, sender, announce, acceptor.accepted(), quorumLoss.isStuck(step));
        if (acceptedCutWasChosen) {
          advance(step, Invariant.present(acceptor.cut(), "the accepted cut is missing"), "vote");
        }
      }
      case StableMessage.Pull pull -> dissemination.onPull(step, sender, pull);
      case StableMessage.Cuts cuts -> onCuts(step, cuts);
      case StableMessage.WholeView whole -> onWholeView(step, whole);
    }
    applyDecision(step);
  }

  private void onPrepare(Step step, NodeId sender, StableMessage.Prepare prepare) {
    if (!acceptor.promise(prepare.ballot())) {
      step.send(
          sender,
          new StableMessage.Refused(prepare.lineage(), prepare.number(), acceptor.promised()));
      return;
    }
    Cut cut = acceptor.cut();
    step.send(
        sender,
        new StableMessage.Promise(
            prepare.lineage(),
            prepare.number(),
            prepare.ballot(),
            acceptor.accepted(),
            cut == null ? NO_VALUE : cut));
  }

  /// Runs phase 2b of Paxos. A newly proposed cut is accepted only if this node's own observations
  /// support it, because the proposer may be partitioned or mistaken.
  ///
  /// The exception is a `bound` cut, which the proposer had to adopt from a promise in phase 1.
  /// Such a cut may already have been chosen, so it is accepted without the check. It has still
  /// been checked independently: a proposer votes last, so the first member to accept the cut was
  /// not its proposer.
  private void onAccept(Step step, NodeId sender, StableMessage.Accept accept) {
    StableView view = Invariant.present(heldView.view(), "a voter must have a view");
    if (accept.ballot() < acceptor.promised()) {
      step.send(
          sender,
          new StableMessage.Refused(accept.lineage(), accept.number(), acceptor.promised()));
      return;
    }
    boolean duplicate = accept.ballot() == acceptor.accepted();
    boolean agrees =
        accept.bound() ? view.admits(accept.cut()) : detector.supports(step, view, accept.cut());
    if (!duplicate && !agrees) {
      return;
    }
    if (!duplicate) {
      acceptor.accept(accept.ballot(), accept.cut());
    }
    step.send(
        sender, new StableMessage.Accepted(accept.lineage(), accept.number(), accept.ballot()));
  }

  private void onCuts(Step step, StableMessage.Cuts cuts) {
    StableView view = heldView.view();
    if (view == null || view.lineage() != cuts.lineage()) {
      return;
    }
    long alreadyApplied = view.number() - cuts.number();
    for (int i = 0; i < cuts.cuts().size(); i++) {
      Cut cut = cuts.cuts().get(i);
      StableView held = Invariant.present(heldView.view(), "a view must be installed");
      if (i >= alreadyApplied && alreadyApplied >= 0 && held.admits(cut)) {
        advance(step, cut, "cuts");
      }
    }
  }

  private void onWholeView(Step step, StableMessage.WholeView whole) {
    StableView next;
    try {
      next = views.read(whole.body());
    } catch (MalformedFrame e) {
      step.trace(new StableTrace.ViewUnreadable(e.reason()));
      return;
    }
    adopt(step, next, "whole");
  }

  private void onTimer(Step step, StableTimer timer) {
    switch (timer) {
      case CONSIDER -> onConsider(step);
      case PROPOSAL -> proposer.onRetry(step);
    }
    applyDecision(step);
  }

  /// Runs the periodic check. A node without a usable view starts a new lineage if it is eligible
  /// to. A member of a usable view checks whether to propose a cut.
  private void onConsider(Step step) {
    checkScheduled = false;
    if (phase != Phase.UP && phase != Phase.DRAINING) {
      return;
    }
    StableView view = heldView.view();
    boolean needsLineage = view == null || quorumLoss.isStuck(step) || quorumLoss.isDeserted(step);
    boolean checkAgain;
    if (needsLineage) {
      checkAgain = true;
      if (bootstrap.shouldFound(step, heldView.self().id(), heldView.isMember() ? view : null)) {
        adopt(step, firstViewOfNewLineage(), "founding");
      }
    } else {
      checkAgain =
          heldView.isMember() && (dissemination.awaitsAdmission(step) || proposer.consider(step));
    }
    if (checkAgain) {
      scheduleCheck(step);
    }
  }

  /// Returns the first view of a new lineage. The lineage is chosen so that its short hash (mark)
  /// differs from the marks of this process's earlier lineages. Otherwise a node that is still in
  /// an earlier lineage, and misses the announcement, might never notice the new one.
  private StableView firstViewOfNewLineage() {
    StableView first;
    do {
      first = StableView.founding(heldView.self(), ++lineagesCreated);
    } while (heldView.isMarkTaken(first));
    return first;
  }

  /// Installs and announces the cut that the proposer has decided, if any.
  private void applyDecision(Step step) {
    Cut decision = proposer.takeDecision();
    if (decision != null) {
      StableView previousView = Invariant.present(heldView.view(), "a decision requires a view");
      long ballot = acceptor.accepted();
      advance(step, decision, "decision");
      dissemination.onDecided(step, previousView, ballot);
    }
  }

  /// Applies a decided cut, and puts the removed members on [Probation].
  ///
  /// @param source how this node learned the cut, for the trace
  private void advance(Step step, Cut cut, String source) {
    StableView previousView = Invariant.present(heldView.view(), "a cut requires a current view");
    cut.removedIndexes().stream()
        .forEach(index -> probation.onRemoved(step.nowNanos(), previousView.members().get(index)));
    heldView.advance(cut);
    quorumLoss.onCut(step, cut);
    onInstalled(step, source, new Acceptor());
  }

  /// Installs a complete view, as opposed to applying a cut, if [HeldView] allows it.
  ///
  /// As a special case, `next` may be the last view that this process held in a lineage that it has
  /// left. The remaining members may need its vote. So if that view can still reach a quorum, the
  /// process returns to it, and resumes with its old acceptor state.
  private void adopt(Step step, StableView next, String source) {
    StableView previousView = heldView.view();
    boolean stuck = quorumLoss.isStuck(step);
    StableView formerView = heldView.left(next.lineage());
    boolean isReturning =
        formerView != null && formerView.equals(next) && QuorumLoss.canChange(step, next);
    if (!(isReturning ? heldView.resume(next, stuck) : heldView.adopt(next, stuck))) {
      // If `next` is the view that this process left, the rejection is only temporary: the process
      // may return to the view once it has learned of more live members.
      dissemination.onRejected(next, formerView != null && formerView.equals(next));
      return;
    }
    Acceptor nextAcceptor =
        isReturning
            ? Invariant.present(
                formerAcceptors.get(next.lineage()),
                "the acceptor state of a former lineage is missing")
            : new Acceptor();
    if (previousView != null && previousView.lineage() != next.lineage()) {
      formerAcceptors.put(previousView.lineage(), acceptor);
      formerAcceptors.keySet().removeIf(lineage -> heldView.left(lineage) == null);
    }
    quorumLoss.onWholeView();
    onInstalled(step, source, nextAcceptor);
  }

  private void onInstalled(Step step, String source, Acceptor nextAcceptor) {
    StableView view = Invariant.present(heldView.view(), "a view must be installed");
    acceptor = nextAcceptor;
    proposer.reset(step, acceptor);
    boolean member = heldView.isMember();
    step.trace(
        new StableTrace.ViewHeld(
            Long.toHexString(view.lineage()), view.number(), view.size(), source, member));
    step.effects().add(new StableEffect.ViewChanged(view, member));
    dissemination.onInstalled(step);
    scheduleCheck(step);
  }

  /// Returns whether this process votes on the successor of the given view.
  private boolean isAcceptorOf(Step step, NodeId sender, long lineage, long number) {
    return checkView(step, sender, lineage, number) && heldView.isMember();
  }

  /// Returns the sender's index in the given view, or -1 if that view is not installed or does not
  /// list the sender.
  private int voterIndex(Step step, NodeId sender, long lineage, long number) {
    StableView view = heldView.view();
    return view != null && checkView(step, sender, lineage, number) ? view.indexOf(sender) : -1;
  }

  /// Returns whether the given view is installed. If not, treats the message as an announcement, so
  /// that the node that is behind catches up.
  private boolean checkView(Step step, NodeId sender, long lineage, long number) {
    if (heldView.holds(lineage, number)) {
      return true;
    }
    dissemination.onAnnounce(
        step,
        sender,
        new StableMessage.Announce(lineage, number, Ballot.NONE),
        Ballot.NONE,
        quorumLoss.isStuck(step));
    return false;
  }

  /// Schedules cut detection, unless it is already scheduled.
  private void scheduleCheck(Step step) {
    if (!checkScheduled) {
      checkScheduled = true;
      step.timerIn(StableTimer.CONSIDER, CHECK_INTERVAL_NANOS);
    }
  }
}
