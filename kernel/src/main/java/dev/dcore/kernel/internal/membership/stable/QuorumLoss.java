package dev.dcore.kernel.internal.membership.stable;

import dev.dcore.kernel.cluster.Cut;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.Newcomer;
import dev.dcore.kernel.cluster.StableMember;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.identity.NodeId;
import java.util.LinkedHashSet;
import java.util.Set;

/// Detects that the installed [StableView], the member list that the cluster has agreed on, is
/// *stuck*: so many of its members are provably gone that a majority can never vote again. [Stable]
/// may then create or adopt another *lineage*, which is a separate sequence of views.
///
/// A member is provably gone if it restarted, left, or was forced to leave
/// ([CutDetector#isProvenGone]), or if an operator started another node under its name. A member
/// that has merely been declared dead never counts as gone, because it may be alive behind a
/// partition.
///
/// If an operator removes a member that is still running, the member announces a higher
/// incarnation, and then counts as a voter again.
final class QuorumLoss {
  private final HeldView heldView;

  /// The members of the current view that are provably gone.
  private final Set<NodeId> gone = new LinkedHashSet<>();

  /// False if [#gone] must be recomputed for a newly adopted view.
  private boolean goneIsCurrent = true;

  QuorumLoss(HeldView heldView) {
    this.heldView = heldView;
  }

  /// Called when a member changes in SWIM's member list.
  void onChange(Step step, Member member) {
    StableView view = heldView.view();
    if (view == null) {
      return;
    }
    int index = view.indexOf(member.id());
    if (index >= 0) {
      update(step, member, view.members().get(index));
    }
  }

  /// Called after a membership change was applied to the view.
  void onCut(Step step, Cut cut) {
    StableView view = heldView.view();
    if (view == null) {
      return;
    }
    gone.removeIf(id -> view.indexOf(id) < 0);
    for (Newcomer each : cut.added()) {
      gone.remove(each.id());
      check(step, view.members().get(view.indexOf(each.id())));
    }
  }

  /// Called after this node has replaced its entire view, rather than applying a single change to
  /// it.
  void onWholeView() {
    gone.clear();
    goneIsCurrent = false;
  }

  boolean isStuck(Step step) {
    StableView view = heldView.view();
    if (view == null) {
      return false;
    }
    if (!goneIsCurrent) {
      goneIsCurrent = true;
      view.members().forEach(member -> check(step, member));
    }
    return view.size() - gone.size() < view.quorum();
  }

  /// Returns whether a majority of the view's members are known here and not provably gone. The
  /// view need not be the installed one.
  static boolean canChange(Step step, StableView view) {
    int voters = 0;
    for (StableMember member : view.members()) {
      Member swimMember = step.members().member(member.id());
      if (swimMember != null && !isGone(step, swimMember, member)) {
        voters++;
      }
    }
    return voters >= view.quorum();
  }

  /// Returns whether this process is outside the installed view and sees none of the view's members
  /// alive. The process may then create a new lineage. That is safe even if those members are alive
  /// behind a partition, because their quorum does not depend on this process.
  boolean isDeserted(Step step) {
    StableView view = heldView.view();
    if (view == null || heldView.isMember()) {
      return false;
    }
    for (StableMember member : view.members()) {
      Member swimMember = step.members().member(member.id());
      if (swimMember != null
          && swimMember.state().participates()
          && !CutDetector.isProvenGone(swimMember, member)) {
        return false;
      }
    }
    return true;
  }

  private void check(Step step, StableMember member) {
    Member swimMember = step.members().member(member.id());
    if (swimMember != null) {
      update(step, swimMember, member);
    }
  }

  private static boolean isGone(Step step, Member swimMember, StableMember member) {
    return CutDetector.isProvenGone(swimMember, member) || step.members().isReplaced(member.id());
  }

  private void update(Step step, Member swimMember, StableMember member) {
    if (isGone(step, swimMember, member)) {
      gone.add(member.id());
    } else {
      gone.remove(member.id());
    }
  }
}
