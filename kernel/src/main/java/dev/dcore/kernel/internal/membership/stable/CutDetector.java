package dev.dcore.kernel.internal.membership.stable;

import dev.dcore.kernel.cluster.Cut;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Newcomer;
import dev.dcore.kernel.cluster.StableMember;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Computes the next change to the agreed member list (the view) from what this node has observed.
/// Such a change is called a [Cut].
///
/// The algorithm is Rapid's multi-process cut detection (Suresh et al., USENIX ATC 2018, section
/// 4.2), but it uses SWIM's suspicions and [Doubts] in place of Rapid's alerts. A *doubt* is a
/// node's report that its direct pings to a member fail. The nodes that have recently made such a
/// report are the member's *doubters*. Their number is compared with Rapid's high and low
/// watermarks, H and L.
///
/// A cut removes the members that are dead, have left, have restarted, or have at least H doubters.
/// It adds the nodes that are alive, not on [Probation], and have fewer than L doubters. While any
/// member is [Verdict#UNSTABLE], the cut is delayed for a bounded time, so that concurrent failures
/// cause only one view change.
///
/// Invariant: this node never proposes or supports a cut that removes a member it considers
/// healthy.
final class CutDetector {
  /// Rapid's high watermark H, in a large cluster: this many distinct doubters remove a member.
  private static final int DOUBTERS_HIGH = 6;

  /// Rapid's low watermark L, in a large cluster: this many doubters make a member unstable.
  private static final int DOUBTERS_LOW = 3;

  /// How long a doubt counts against a member.
  private static final long DOUBT_WINDOW_NANOS = Duration.ofSeconds(20).toNanos();

  /// A cut is proposed once no change has been added to it for this long.
  static final long SETTLE_NANOS = Duration.ofSeconds(1).toNanos();

  /// The longest time that a pending change waits for unstable members or further changes.
  static final long DELAY_NANOS_MAX = Duration.ofSeconds(10).toNanos();

  /// This node's judgement of a member of the view.
  enum Verdict {
    HEALTHY,
    /// The member is suspected or unknown, or its number of doubters is between L and H. This node
    /// does not propose removing it, but agrees if another node does.
    UNSTABLE,
    /// Dead, left, restarted, or doubted by at least H nodes. This node proposes its removal.
    GONE
  }

  private final Doubts doubts;
  private final Probation probation;

  /// Maps each node in the pending cut to the time at which it entered the cut.
  private Map<NodeId, Long> pendingSince = new LinkedHashMap<>();

  /// Whether the result of `detect` may change merely because time passes.
  private boolean needsRecheck;

  CutDetector(Doubts doubts, Probation probation) {
    this.probation = probation;
    this.doubts = doubts;
  }

  /// Classifies a member of the view by the local evidence.
  Verdict judge(Step step, StableView view, StableMember member) {
    Member swimMember = step.members().member(member.id());
    if (swimMember == null) {
      return Verdict.UNSTABLE;
    }
    if (isProvenGone(swimMember, member) || swimMember.state() == MemberState.DEAD) {
      return Verdict.GONE;
    }
    int lowWatermark = lowWatermark(view.size());
    int doubters =
        doubts.doubters(
            step.nowNanos(), member.id(), member.boot(), DOUBT_WINDOW_NANOS, lowWatermark);
    if (doubters >= highWatermark(view.size())) {
      return Verdict.GONE;
    }
    boolean unstable = swimMember.state() == MemberState.SUSPECT || doubters >= lowWatermark;
    return unstable ? Verdict.UNSTABLE : Verdict.HEALTHY;
  }

  /// Returns whether the member's process can never vote again. That is so if the node has
  /// restarted (its boot number has increased), has left, or was forced to leave by an operator. If
  /// an operator removes a running member by mistake, the member refutes the removal with a higher
  /// incarnation.
  static boolean isProvenGone(Member swimMember, StableMember member) {
    long boot = Incarnation.boot(swimMember.incarnation());
    return boot > member.boot()
        || (boot == member.boot() && swimMember.state() == MemberState.LEFT);
  }

  /// Returns whether this node's observations justify every removal and addition in a proposed cut.
  /// A false result is not final: the evidence may arrive before the proposal is retransmitted.
  boolean supports(Step step, StableView view, Cut cut) {
    if (!view.admits(cut)) {
      return false;
    }
    BitSet removedIndexes = cut.removedIndexes();
    for (int index = removedIndexes.nextSetBit(0);
        index >= 0;
        index = removedIndexes.nextSetBit(index + 1)) {
      if (judge(step, view, view.members().get(index)) == Verdict.HEALTHY) {
        return false;
      }
    }
    for (Newcomer each : cut.added()) {
      Member swimMember = step.members().member(each.id());
      if (swimMember == null
          || Incarnation.boot(swimMember.incarnation()) != each.boot()
          || !swimMember.state().participates()) {
        return false;
      }
    }
    return true;
  }

  /// Discards the pending cut, because the view has changed.
  void reset() {
    pendingSince = new LinkedHashMap<>();
  }

  /// Returns the cut to propose now, or null if there is no change or it must wait.
  @Nullable Cut detect(Step step, StableView view) {
    Map<NodeId, Long> pending = new LinkedHashMap<>();
    BitSet removed = new BitSet();
    boolean unstable = false;
    boolean waiting = false;
    Set<NodeId> removedIds = new LinkedHashSet<>();
    for (int index = 0; index < view.size(); index++) {
      StableMember member = view.members().get(index);
      switch (judge(step, view, member)) {
        case HEALTHY -> {}
        case UNSTABLE -> unstable = true;
        case GONE -> {
          removed.set(index);
          removedIds.add(member.id());
          markPending(step, pending, member.id());
        }
      }
    }
    List<Newcomer> added = new ArrayList<>();
    for (Member each : step.members().members()) {
      boolean outside = removedIds.contains(each.id()) || view.indexOf(each.id()) < 0;
      if (outside && mayAdmit(step, view, each)) {
        added.add(new Newcomer(each.id(), Incarnation.boot(each.incarnation())));
        markPending(step, pending, each.id());
      }
      waiting |= outside && each.state().participates();
    }
    pendingSince = pending;
    needsRecheck = unstable || waiting || !pending.isEmpty();
    if (pending.isEmpty() || !isDue(step.nowNanos(), unstable)) {
      return null;
    }
    added.sort(Comparator.comparing(Newcomer::id));
    return Cut.of(removed, added);
  }

  /// Returns whether [#detect] should be called again later, because its result may change even
  /// without new evidence.
  boolean needsRecheck() {
    return needsRecheck;
  }

  private void markPending(Step step, Map<NodeId, Long> pending, NodeId id) {
    pending.put(id, pendingSince.getOrDefault(id, step.nowNanos()));
  }

  private boolean isDue(long nowNanos, boolean unstable) {
    long oldest = Long.MAX_VALUE;
    long newest = Long.MIN_VALUE;
    for (long since : pendingSince.values()) {
      oldest = Math.min(oldest, since);
      newest = Math.max(newest, since);
    }
    boolean settled = !unstable && nowNanos - newest >= SETTLE_NANOS;
    return settled || nowNanos - oldest >= DELAY_NANOS_MAX;
  }

  /// Returns whether a node may be admitted. A process that was removed is readmitted only after a
  /// long time without evidence against it.
  private boolean mayAdmit(Step step, StableView view, Member member) {
    long boot = Incarnation.boot(member.incarnation());
    int index = view.indexOf(member.id());
    // Boot numbers start at 1, so a claim with boot 0 is forged.
    if (boot < 1 || (index >= 0 && view.members().get(index).boot() >= boot)) {
      return false;
    }
    int lowWatermark = lowWatermark(view.size());
    return member.state() == MemberState.ALIVE
        && !probation.holds(step.nowNanos(), member.id(), boot)
        && doubts.doubters(
                step.nowNanos(), member.id(), boot, Probation.DURATION_NANOS, lowWatermark)
            < lowWatermark;
  }

  /// Returns H for a view. A small view has too few members for [#DOUBTERS_HIGH], so about half of
  /// them suffice.
  private static int highWatermark(int members) {
    return Math.clamp((members - 1) / 2 + 1, 2, DOUBTERS_HIGH);
  }

  private static int lowWatermark(int members) {
    return Math.clamp(highWatermark(members) / 2, 2, DOUBTERS_LOW);
  }
}
