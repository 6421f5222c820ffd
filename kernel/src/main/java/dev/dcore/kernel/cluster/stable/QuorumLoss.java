package dev.dcore.kernel.cluster.stable;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import java.util.LinkedHashSet;
import java.util.Set;

/// Whether the held view can never change again, because so many of its members are gone by their
/// own word, or by an operator's, that no majority is left: see [CutDetector#isProvenGone]. To
/// start another node under the name of a dead one is an operator's word, too. That others are
/// merely dead proves nothing: they may live on the other side of a split.
///
/// An operator may be wrong. Then the owner answers with a higher incarnation, and counts again.
final class QuorumLoss {
  private final HeldView heldView;
  private final Set<NodeId> gone = new LinkedHashSet<>();
  private boolean complete = true;

  QuorumLoss(HeldView heldView) {
    this.heldView = heldView;
  }

  /// The weak view of this member changed.
  void onChange(Step step, Member member) {
    StableView view = heldView.view();
    if (view == null) {
      return;
    }
    int place = view.placeOf(member.id());
    if (place >= 0) {
      weigh(step, member, view.members().get(place));
    }
  }

  /// A view follows by this cut; it is held already.
  void onCut(Step step, Cut cut) {
    StableView view = heldView.view();
    if (view == null) {
      return;
    }
    gone.removeIf(id -> view.placeOf(id) < 0);
    for (Newcomer each : cut.added()) {
      gone.remove(each.id());
      check(step, view.members().get(view.placeOf(each.id())));
    }
  }

  /// Another view altogether is held.
  void onWholeView() {
    gone.clear();
    complete = false;
  }

  boolean isStuck(Step step) {
    StableView view = heldView.view();
    if (view == null) {
      return false;
    }
    if (!complete) {
      complete = true;
      view.members().forEach(member -> check(step, member));
    }
    return view.size() - gone.size() < view.quorum();
  }

  /// Whether a majority of this view, held or not, is known here and not proven gone.
  static boolean canChange(Step step, StableView view) {
    int voters = 0;
    for (StableMember member : view.members()) {
      Member known = step.members().member(member.id());
      if (known != null && !isGone(step, known, member)) {
        voters++;
      }
    }
    return voters >= view.quorum();
  }

  /// Whether this process only observes the view, and sees none of its members alive. They may live
  /// on the other side of a split; but this process never had a vote in their lineage, so it takes
  /// nothing away from them by beginning another, as one would that never heard of theirs.
  boolean isDeserted(Step step) {
    StableView view = heldView.view();
    if (view == null || heldView.isMember()) {
      return false;
    }
    for (StableMember member : view.members()) {
      Member known = step.members().member(member.id());
      if (known != null
          && known.state().participates()
          && !CutDetector.isProvenGone(known, member)) {
        return false;
      }
    }
    return true;
  }

  private void check(Step step, StableMember member) {
    Member known = step.members().member(member.id());
    if (known != null) {
      weigh(step, known, member);
    }
  }

  private static boolean isGone(Step step, Member known, StableMember member) {
    return CutDetector.isProvenGone(known, member) || step.members().isReplaced(member.id());
  }

  private void weigh(Step step, Member known, StableMember member) {
    if (isGone(step, known, member)) {
      gone.add(member.id());
    } else {
      gone.remove(member.id());
    }
  }
}
