package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.membership.MembersSnapshot;
import dev.dcore.kernel.internal.membership.MembersSnapshot.Tombstone;
import dev.dcore.kernel.internal.membership.swim.Accusation.Verdict;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Removes (*reaps*) members from the [MemberTable] once they have been gone for a long time. A
/// member is *gone* if it has died or left.
///
/// A tombstone is kept for each reaped member, and survives restarts. It prevents a delayed Alive
/// message ([Claim]) from reviving the member. Such a message may come from a node that was
/// suspended, for example. Tombstones are the death certificates of Demers et al. ("Epidemic
/// algorithms for replicated database maintenance", PODC 1987, section 2).
///
/// Invariant: a member with a tombstone is not in the table.
final class Reaper {
  /// The maximum number of gone members that are kept with the same name. It is enough for an
  /// operator to recognize a crash loop.
  static final int NAMESAKES_MAX = 4;

  private final Self self;
  private final MemberTable table;
  private final ProbeOrder order;
  private final Suspicions suspicions;
  private final RumorQueue rumors;
  private final SeenRumors seen;
  private final Map<NodeId, Tombstone> tombstones = new LinkedHashMap<>();

  Reaper(
      Self self,
      MemberTable table,
      ProbeOrder order,
      Suspicions suspicions,
      RumorQueue rumors,
      SeenRumors seen) {
    this.self = self;
    this.table = table;
    this.order = order;
    this.suspicions = suspicions;
    this.rumors = rumors;
    this.seen = seen;
  }

  @Nullable Tombstone tombstone(NodeId id) {
    return tombstones.get(id);
  }

  /// Adds a tombstone. If there are then more than [MembersSnapshot#TOMBSTONES_MAX], evicts the
  /// oldest.
  void add(Tombstone tombstone) {
    tombstones.remove(tombstone.id());
    tombstones.put(tombstone.id(), tombstone);
    if (tombstones.size() > MembersSnapshot.TOMBSTONES_MAX) {
      tombstones.remove(tombstones.keySet().iterator().next());
    }
  }

  /// Removes the tombstone of a member that is in the table again, or was reaped long ago.
  void remove(NodeId id) {
    tombstones.remove(id);
  }

  /// Returns the tombstones, newest first.
  List<Tombstone> tombstones() {
    return new ArrayList<>(tombstones.values()).reversed();
  }

  /// Returns the tombstone that overrides an entry of a peer's member list, or null if there is
  /// none. A tombstone never overrides a newer entry.
  ///
  /// Some tombstones stand for members that were not yet reaped when this node restarted. Such a
  /// tombstone overrides only entries that list the member as live.
  @Nullable Tombstone covering(SwimMessage.StateEntry entry) {
    Tombstone tombstone = tombstones.get(entry.claim().id());
    boolean covers =
        tombstone != null
            && MemberIndex.rank(entry.claim().incarnation(), entry.state())
                <= MemberIndex.rank(tombstone.incarnation(), tombstone.state())
            && (entry.state().participates() || tombstone.reaped());
    return covers ? tombstone : null;
  }

  /// Handles an entry of a peer's member list that is overridden by a tombstone.
  ///
  /// If the entry lists the member as gone, this node gossips that the member may be reaped. If the
  /// entry lists it as live, this node gossips a suspicion, which the member will refute if it
  /// really is alive. That suspicion may not reach the peer, because nodes that no longer list the
  /// member ignore it. The peer is therefore also corrected directly.
  ///
  /// @param tombstone the result of [#covering]
  /// @return the correction to send to the peer, or null if the entry lists the member as gone
  SwimMessage.@Nullable StateEntry contradict(
      Step step, SwimMessage.StateEntry entry, Tombstone tombstone) {
    Claim claim = entry.claim();
    NodeId id = claim.id();
    boolean live = entry.state().participates();
    if (!rumors.holds(id)) {
      step.trace(new SwimTrace.LateClaim(id.toString(), claim.incarnation(), entry.state().name()));
      rumors.add(
          live
              ? new Accusation(id, claim.incarnation(), Verdict.SUSPECTED, self.id())
              : new Accusation(id, tombstone.incarnation(), Verdict.FORGOTTEN, self.id()));
    }
    return live ? new SwimMessage.StateEntry(claim, MemberState.DEAD, self.id()) : null;
  }

  /// Handles a rumor that another node has reaped the member in the given table slot. If this node
  /// also considers the member gone, it reaps it too.
  ///
  /// @return a suspicion for the caller to apply if this node considers the member live, and
  ///   otherwise null
  @Nullable Accusation onReapedElsewhere(Step step, int slot, Accusation accusation) {
    if (accusation.incarnation() < table.incarnation(slot)) {
      return null;
    }
    if (table.participates(slot)) {
      return new Accusation(
          accusation.target(), accusation.incarnation(), Verdict.SUSPECTED, accusation.accuser());
    }
    rumors.add(accusation);
    reapMember(step, slot);
    return null;
  }

  /// Reaps the members that have been gone for the configured time.
  void reap(Step step, SwimConfig config) {
    for (int slot = 0; slot < table.slots(); slot++) {
      if (table.has(slot) && !table.participates(slot)) {
        boolean left = table.state(slot) == MemberState.LEFT;
        long retentionNanos = left ? config.leftKeptNanos() : config.deadKeptNanos();
        if (step.nowNanos() - table.sinceNanos(slot) >= retentionNanos) {
          reapMember(step, slot);
        }
      }
    }
  }

  /// If too many gone members have this member's name, reaps the one that has been gone longest.
  /// Otherwise a node that gets a new id at each crash would fill the table.
  void limitNamesakes(Step step, int slot) {
    int longest = table.goneLongest(slot, NAMESAKES_MAX);
    if (longest != MemberTable.NONE) {
      reapMember(step, longest);
    }
  }

  private void reapMember(Step step, int slot) {
    Invariant.check(!table.participates(slot), "a live member must not be reaped");
    Member member = table.view(slot);
    add(new Tombstone(member.id(), member.incarnation(), member.state(), true));
    order.remove(slot);
    suspicions.end(slot);
    table.remove(slot);
    Invariant.check(
        table.slot(member.id()) == MemberTable.NONE, "a reaped member is still in the table");
    seen.clear();
    MemberEvent.Kind kind = MemberEvent.Kind.REAPED;
    step.trace(new SwimTrace.ViewChanged(member.name(), kind.label(), member.incarnation(), ""));
    step.effects().add(new SwimEffect.MemberChanged(new MemberEvent(kind, member)));
  }
}
