package dev.dcore.kernel.internal.membership.stable;

import dev.dcore.kernel.cluster.Cut;
import dev.dcore.kernel.cluster.StableMember;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Distributes each decided [StableView] (an agreed list of members) to all nodes. This is the
/// learner role of Paxos ("Paxos Made Simple", section 2.3).
///
/// The proposer announces a decision to the members of the previous view. Members that voted in the
/// deciding ballot already have the change ([Cut]), and the others pull it. New members are
/// notified along a tree, so that no node serves the whole view to more than [#FANOUT] of them.
/// Every node's pings carry a hash of its view ([StableView#mark]), so its peers notice if it has
/// missed an announcement.
///
/// Successive views form a numbered chain, called a *lineage*. In messages, lineage 0 means that
/// the sender has no view. Nodes in different lineages also exchange their views, and [HeldView]
/// decides which one wins.
///
/// Invariant: only decided views and cuts are sent.
final class ViewDissemination {
  /// The number of new members that one node notifies. Each pulls the whole view from that node.
  static final int FANOUT = 8;

  private static final long PULL_TIMEOUT_NANOS = 2 * Proposer.RETRANSMIT_NANOS;

  /// How long a lone founder waits to be admitted by a winning lineage.
  private static final long ADMISSION_NANOS = CutDetector.DELAY_NANOS_MAX;

  private final HeldView heldView;
  private final ViewFactory views;

  /// When the pull in flight times out. No other pull starts before then.
  private long pullDeadlineNanos = Long.MIN_VALUE;

  /// The lineage and number of the last view that was pulled and rejected. That view is not pulled
  /// again.
  private long rejectedLineage;

  private long rejectedNumber;

  /// The end of that wait, or [Long#MIN_VALUE] if it has not begun for the installed view.
  private long admissionDeadlineNanos = Long.MIN_VALUE;

  ViewDissemination(HeldView heldView, ViewFactory views) {
    this.heldView = heldView;
    this.views = views;
  }

  /// Announces the newly installed view, after this node's proposal was chosen.
  void onDecided(Step step, StableView previousView, long ballot) {
    StableMessage.Announce announcement = currentAnnouncement(ballot);
    for (StableMember member : previousView.members()) {
      if (!isSelf(member.id())) {
        step.send(member.id(), announcement);
      }
    }
    announceToNewcomers(step, 0);
  }

  /// Called after a view was installed. If the view admitted this process, announces the view to
  /// this process's children in the tree of new members.
  void onInstalled(Step step) {
    admissionDeadlineNanos = Long.MIN_VALUE;
    pullDeadlineNanos = Long.MIN_VALUE;
    StableView view = heldView.view();
    if (view == null || !heldView.isMember()) {
      return;
    }
    int position = newcomers(view).indexOf(heldView.self().id());
    if (position >= 0) {
      announceToNewcomers(step, (position + 1) * FANOUT);
    }
  }

  /// Returns whether this process is alone in its view, and has recently met a lineage that wins.
  /// If every node that started alone admitted all others, each would pull many losing views.
  boolean awaitsAdmission(Step step) {
    return step.nowNanos() < admissionDeadlineNanos;
  }

  /// Announces the installed view to one node.
  void announceTo(Step step, NodeId to) {
    step.send(to, currentAnnouncement(Ballot.NONE));
  }

  /// Compares a peer's view with the installed one. If this node is behind, it pulls from the peer.
  /// If the peer is behind, this node announces its view to the peer.
  ///
  /// @param ballot the ballot in which this node accepted the next cut, or [Ballot#NONE]
  /// @param stuck whether the installed view has lost its quorum permanently
  /// @return whether the cut that this node accepted was chosen, so that the caller can apply it
  boolean onAnnounce(
      Step step, NodeId sender, StableMessage.Announce peer, long ballot, boolean stuck) {
    StableView view = heldView.view();
    if (view == null) {
      if (peer.lineage() != 0) {
        pull(step, sender);
      }
      return false;
    }
    if (peer.lineage() == view.lineage()) {
      long ahead = peer.number() - view.number();
      if (ahead == 1 && ballot != Ballot.NONE && ballot == peer.ballot()) {
        return true;
      }
      if (ahead > 0) {
        pull(step, sender);
      } else if (ahead < 0) {
        announceTo(step, sender);
      }
      return false;
    }
    StableView formerView = heldView.left(peer.lineage());
    if (formerView != null && peer.number() < formerView.number()) {
      // This process used to be in the sender's lineage, and knows a later view of it.
      step.send(sender, announce(formerView, Ballot.NONE));
      return false;
    }
    boolean peerWins = peer.lineage() != 0 && peer.lineage() < view.lineage();
    if (!peerWins) {
      announceTo(step, sender);
    } else if (view.size() == 1 && admissionDeadlineNanos == Long.MIN_VALUE) {
      admissionDeadlineNanos = step.nowNanos() + ADMISSION_NANOS;
    }
    // A member moves only to a view that lists it, and a first view lists only its founder.
    boolean mayMove = peerWins && (peer.number() > 1 || formerView != null);
    boolean alreadyRejected = peer.lineage() == rejectedLineage && peer.number() <= rejectedNumber;
    if (peer.lineage() != 0 && !alreadyRejected && (mayMove || stuck || !heldView.isMember())) {
      pull(step, sender);
    }
    return false;
  }

  /// Replies with the cuts that the sender lacks, or with a whole view if those cuts are not
  /// available.
  ///
  /// The sender may be in a lineage that this process has since left. If the sender is behind
  /// there, it gets the last view that this process held in that lineage.
  void onPull(Step step, NodeId sender, StableMessage.Pull pull) {
    StableView view = heldView.view();
    if (view == null) {
      return;
    }
    StableView formerView = heldView.left(pull.lineage());
    if (formerView != null
        && formerView.lineage() != view.lineage()
        && pull.number() < formerView.number()) {
      step.send(sender, new StableMessage.WholeView(views.write(formerView)));
      return;
    }
    List<Cut> cuts = heldView.cutsSince(pull.lineage(), pull.number());
    if (cuts == null) {
      boolean ahead = pull.lineage() == view.lineage() && pull.number() > view.number();
      if (!ahead) {
        step.send(sender, new StableMessage.WholeView(views.write(view)));
      }
    } else if (!cuts.isEmpty()) {
      step.send(sender, new StableMessage.Cuts(pull.lineage(), pull.number(), cuts));
    }
  }

  /// Called when this process does not adopt a view that it received.
  ///
  /// @param temporary whether it may adopt the same view later, and so may pull it again
  void onRejected(StableView view, boolean temporary) {
    if (temporary) {
      return;
    }
    pullDeadlineNanos = Long.MIN_VALUE;
    rejectedLineage = view.lineage();
    rejectedNumber = view.number();
  }

  /// Requests the missing cuts, unless a pull is in flight.
  void pull(Step step, NodeId from) {
    if (step.nowNanos() >= pullDeadlineNanos) {
      pullDeadlineNanos = step.nowNanos() + PULL_TIMEOUT_NANOS;
      StableView view = heldView.view();
      step.send(
          from,
          view == null
              ? new StableMessage.Pull(0, 0)
              : new StableMessage.Pull(view.lineage(), view.number()));
    }
  }

  /// Notifies up to [#FANOUT] of the members that the installed view admitted, starting at position
  /// `first` among them.
  private void announceToNewcomers(Step step, int first) {
    StableView view = heldView.view();
    if (view == null) {
      return;
    }
    List<NodeId> newcomers = newcomers(view);
    for (int i = first; i < Math.min(first + FANOUT, newcomers.size()); i++) {
      announceTo(step, newcomers.get(i));
    }
  }

  private static List<NodeId> newcomers(StableView view) {
    List<NodeId> newcomers = new ArrayList<>();
    for (StableMember each : view.members()) {
      if (each.since() == view.number()) {
        newcomers.add(each.id());
      }
    }
    return newcomers;
  }

  /// Builds the message that announces the installed view, or says that this node has no view.
  private StableMessage.Announce currentAnnouncement(long ballot) {
    @Nullable StableView view = heldView.view();
    return view == null ? new StableMessage.Announce(0, 0, Ballot.NONE) : announce(view, ballot);
  }

  private static StableMessage.Announce announce(StableView view, long ballot) {
    return new StableMessage.Announce(view.lineage(), view.number(), ballot);
  }

  private boolean isSelf(NodeId id) {
    return id.equals(heldView.self().id());
  }
}
