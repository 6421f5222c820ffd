package dev.dcore.kernel.cluster.stable;

import dev.dcore.kernel.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Spreads a decided view. The node that decided it tells the members of the view before, which
/// have the cut already when they voted for it, and the first few newcomers; each newcomer tells
/// the next few, as in a tree, so that no node sends whole views to more than these. A node that a
/// message missed is told when any member hears that it holds another view, and asks for what it
/// lacks on a stream.
final class ViewDissemination {
  /// The newcomers that one node tells; each of them fetches the whole view from it.
  static final int FANOUT = 8;

  private static final long PULL_TIMEOUT_NANOS = 2 * Proposer.RETRY_NANOS;

  private final HeldView heldView;
  private final ViewFactory views;
  private long pullUntil = Long.MIN_VALUE;
  private long foreignLineage;
  private long foreignNumber;

  ViewDissemination(HeldView heldView, ViewFactory views) {
    this.heldView = heldView;
    this.views = views;
  }

  /// This node decided what the held view is.
  void decided(Step step, StableView before, long ballot) {
    StableMessage.Announce news = own(ballot);
    for (StableMember member : before.members()) {
      if (!isSelf(member.id())) {
        step.send(member.id(), news);
      }
    }
    tellNewcomers(step, 0);
  }

  /// This node holds another view, and may have been let in by it.
  void held(Step step) {
    pullUntil = Long.MIN_VALUE;
    StableView view = heldView.view();
    if (view == null || !heldView.isMember()) {
      return;
    }
    int own = newcomers(view).indexOf(heldView.self().id());
    if (own >= 0) {
      tellNewcomers(step, (own + 1) * FANOUT);
    }
  }

  /// Tells one node which view this one holds.
  void tell(Step step, NodeId to) {
    step.send(to, own(Ballot.NONE));
  }

  /// @param ballot in which this node accepted something for the held view's successor
  /// @param stuck whether the held view can never change again
  /// @return whether the sender's view is the successor by the cut that this node accepted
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
        tell(step, sender);
      }
      return false;
    }
    StableView left = heldView.left(peer.lineage());
    if (left != null && peer.number() < left.number()) {
      // The sender does not know yet that its lineage went on, and ended.
      step.send(sender, announce(left, Ballot.NONE));
      return false;
    }
    boolean wins = peer.lineage() != 0 && peer.lineage() < view.lineage();
    if (!wins) {
      tell(step, sender);
    }
    boolean seen = peer.lineage() == foreignLineage && peer.number() <= foreignNumber;
    if (peer.lineage() != 0 && !seen && (wins || stuck || !heldView.isMember())) {
      pull(step, sender);
    }
    return false;
  }

  void onPull(Step step, NodeId sender, StableMessage.Pull pull) {
    StableView view = heldView.view();
    if (view == null) {
      return;
    }
    StableView left = heldView.left(pull.lineage());
    if (left != null && left.lineage() != view.lineage() && pull.number() < left.number()) {
      step.send(sender, new StableMessage.WholeView(views.write(left)));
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

  /// A whole view came that this process does not go over to.
  ///
  /// @param forNow whether it may want the same view later; else that need not come again
  void onUnwanted(StableView view, boolean forNow) {
    if (forNow) {
      return;
    }
    pullUntil = Long.MIN_VALUE;
    foreignLineage = view.lineage();
    foreignNumber = view.number();
  }

  /// Asks one node at a time.
  void pull(Step step, NodeId from) {
    if (step.nowNanos() >= pullUntil) {
      pullUntil = step.nowNanos() + PULL_TIMEOUT_NANOS;
      StableView view = heldView.view();
      step.send(
          from,
          view == null
              ? new StableMessage.Pull(0, 0)
              : new StableMessage.Pull(view.lineage(), view.number()));
    }
  }

  private void tellNewcomers(Step step, int first) {
    StableView view = heldView.view();
    if (view == null) {
      return;
    }
    List<NodeId> all = newcomers(view);
    for (int i = first; i < Math.min(first + FANOUT, all.size()); i++) {
      tell(step, all.get(i));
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

  private StableMessage.Announce own(long ballot) {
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
