package dev.dcore.kernel.internal.membership.stable;

import dev.dcore.kernel.cluster.Cut;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// Holds this process's current *view*, the member list that the cluster has agreed on
/// ([StableView]), and decides when another view may replace it. It also keeps the most recent
/// *cuts* ([Cut]). A cut is the membership change that turns one view into the next.
///
/// The members of a view vote on the next cut. A process that is not listed in its own view is only
/// an observer, and has no vote.
///
/// ```text
///   nothing --any view--> observer --a view that lists it--> member
///                          ^                                  |
///                          +------- a view without it --------+
/// ```
///
/// A *lineage* is a chain of numbered views that descend from the same initial view. Within a
/// lineage, a view with a higher number replaces one with a lower number. When two lineages meet,
/// the one with the lower id wins. A member switches to another lineage in only two cases:
///
/// - The other lineage wins, and its view already lists the member.
/// - The member's own view is *stuck*, meaning that it has permanently lost its majority.
///
/// Invariant: a process votes in only one lineage at a time. Members move between two working
/// lineages in only one direction, so the two cannot deprive each other of their quorums.
final class HeldView {
  /// The number of recent cuts that are kept to bring other nodes up to date. A node that is
  /// further behind gets the whole view. A cut that adds or removes one member takes about 30
  /// bytes.
  static final int CUTS_MAX = 64;

  /// Maximum size of [#formerViews]. Those views are sent to nodes that lag behind. A small limit
  /// is enough, because a new lineage starts only when a cluster forms or loses its majority.
  private static final int FORMER_LINEAGES_MAX = 8;

  /// Maximum size of [#evictedLineages]. Once this process has forgotten a lineage entirely, it
  /// could in theory vote twice on the same view. For that, a proposal would have to stay pending
  /// while this process passes through thousands of other lineages.
  private static final int EVICTED_LINEAGES_MAX = 4_096;

  private final ViewFactory views;

  /// The consecutive cuts that end at [#view], oldest first.
  private final Deque<Cut> cuts = new ArrayDeque<>();

  /// Maps each lineage that this process has left to the last view that it held in that lineage.
  private final SequencedMap<Long, StableView> formerViews = new LinkedHashMap<>();

  /// Maps each lineage evicted from [#formerViews] to its last view's number, so that this process
  /// never votes on that view again.
  private final SequencedMap<Long, Long> evictedLineages = new LinkedHashMap<>();

  private @Nullable NodeIdentity self;
  private @Nullable StableView view;

  /// This process's index in [#view], or -1 if it is not listed. Both the node id and the boot
  /// number must match, so an entry from before a restart does not count.
  private int index = -1;

  HeldView(ViewFactory views) {
    this.views = views;
  }

  void start(NodeIdentity identity) {
    self = identity;
  }

  boolean started() {
    return self != null;
  }

  @Nullable StableView view() {
    return view;
  }

  NodeIdentity self() {
    return Invariant.present(self, "the process must have started");
  }

  int index() {
    return index;
  }

  boolean isMember() {
    return index >= 0;
  }

  /// Returns the last view that this process held in a former lineage, or null if none is
  /// remembered.
  @Nullable StableView left(long lineage) {
    return formerViews.get(lineage);
  }

  boolean holds(long lineage, long number) {
    StableView held = view;
    return held != null && held.lineage() == lineage && held.number() == number;
  }

  /// Advances to the next view by applying a cut that the members have agreed on.
  void advance(Cut cut) {
    StableView held = Invariant.present(view, "a cut requires a current view");
    hold(views.next(held, cut));
    cuts.addLast(cut);
    if (cuts.size() > CUTS_MAX) {
      cuts.removeFirst();
    }
  }

  /// Returns whether a new lineage's short hash ([StableView#lineageMark]) collides with that of
  /// the current or a former lineage.
  boolean isMarkTaken(StableView first) {
    StableView held = view;
    int mark = first.lineageMark();
    return (held != null && held.lineageMark() == mark)
        || formerViews.values().stream().anyMatch(each -> each.lineageMark() == mark);
  }

  /// Installs a complete view, if the rules in the class comment allow it. Refuses a view in which
  /// this process may already have voted.
  ///
  /// @param stuck whether the current view has lost its quorum permanently
  /// @return whether the view was installed
  boolean adopt(StableView next, boolean stuck) {
    return !mayHaveVoted(next) && resume(next, stuck);
  }

  /// Like [#adopt], but also allows a return to the last view that this process held in a former
  /// lineage. The process may have voted in that view, so the caller must restore its Paxos
  /// acceptor state.
  boolean resume(StableView next, boolean stuck) {
    if (!mayAdopt(next, stuck)) {
      return false;
    }
    StableView held = view;
    if (held != null && held.lineage() != next.lineage()) {
      leave(held);
    }
    cuts.clear();
    hold(next);
    return true;
  }

  /// Returns the cuts from the given view to the current one, or null if they are not all kept.
  @Nullable List<Cut> cutsSince(long lineage, long number) {
    StableView held = view;
    if (held == null || held.lineage() != lineage) {
      return null;
    }
    long missing = held.number() - number;
    if (missing < 0 || missing > cuts.size()) {
      return null;
    }
    List<Cut> all = new ArrayList<>(cuts);
    return all.subList(all.size() - (int) missing, all.size());
  }

  private boolean mayAdopt(StableView next, boolean stuck) {
    StableView held = view;
    if (held == null) {
      return true;
    }
    if (held.lineage() == next.lineage()) {
      return next.number() > held.number();
    }
    boolean wins = next.lineage() < held.lineage();
    boolean listed = next.contains(self().id(), self().boot());
    return stuck || (isMember() ? wins && listed : wins || listed);
  }

  /// Returns whether this process may already have voted on the successor of `next`. That is the
  /// case if it once held a later view of the same lineage, or held `next` as a member. A second
  /// vote with empty acceptor state could then contradict the first.
  private boolean mayHaveVoted(StableView next) {
    StableView last = formerViews.get(next.lineage());
    if (last == null) {
      return next.number() <= evictedLineages.getOrDefault(next.lineage(), 0L);
    }
    return next.number() < last.number()
        || (next.number() == last.number() && last.contains(self().id(), self().boot()));
  }

  private void leave(StableView held) {
    formerViews.putLast(held.lineage(), held);
    if (formerViews.size() > FORMER_LINEAGES_MAX) {
      StableView oldest = formerViews.pollFirstEntry().getValue();
      evictedLineages.putLast(oldest.lineage(), oldest.number());
    }
    if (evictedLineages.size() > EVICTED_LINEAGES_MAX) {
      evictedLineages.pollFirstEntry();
    }
  }

  private void hold(StableView next) {
    view = next;
    int found = next.indexOf(self().id());
    index = found >= 0 && next.members().get(found).boot() == self().boot() ? found : -1;
  }
}
