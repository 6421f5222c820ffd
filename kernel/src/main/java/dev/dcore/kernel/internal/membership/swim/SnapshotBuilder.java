package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.MembersSnapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Converts between this node's member list ([View]) and the [MembersSnapshot] that survives a
/// restart. A snapshot has a sample of the live members, and as many dead or departed (*gone*)
/// members as fit.
///
/// Invariant: restoring a snapshot never adds a live member to the table.
final class SnapshotBuilder {
  private SnapshotBuilder() {}

  /// Takes a snapshot of the member list.
  ///
  /// @param configuredMetadata the metadata that this node was configured with
  static MembersSnapshot of(View view, Metadata configuredMetadata, Choice sample) {
    MemberTable table = view.table();
    List<MembersSnapshot.Living> living = new ArrayList<>();
    for (int slot : table.pick(MembersSnapshot.LIVING_MAX, sample, table::participates)) {
      living.add(
          new MembersSnapshot.Living(
              table.id(slot), table.incarnation(slot), table.name(slot), table.address(slot)));
    }
    List<MembersSnapshot.Tombstone> tombstones = new ArrayList<>();
    for (int slot : gone(table)) {
      boolean listed = tombstones.size() < MembersSnapshot.LISTED_MAX;
      tombstones.add(listed ? tombstoneWithProfile(table, slot) : bareTombstone(table, slot));
    }
    tombstones.addAll(view.reaper().tombstones());
    return new MembersSnapshot(
        living,
        tombstones.stream().limit(MembersSnapshot.TOMBSTONES_MAX).toList(),
        new MembersSnapshot.Described(configuredMetadata, view.self().profile().metadata()));
  }

  /// Returns the slots of the gone members, most recent first.
  private static List<Integer> gone(MemberTable table) {
    List<Integer> gone = new ArrayList<>();
    for (int slot = 0; slot < table.slots(); slot++) {
      if (table.has(slot) && !table.participates(slot)) {
        gone.add(slot);
      }
    }
    gone.sort(Comparator.comparingLong(table::sinceNanos).reversed());
    return gone;
  }

  /// Returns a tombstone with the member's profile, so that it reappears in the member list after a
  /// restart.
  private static MembersSnapshot.Tombstone tombstoneWithProfile(MemberTable table, int slot) {
    return new MembersSnapshot.Tombstone(
        table.id(slot),
        table.incarnation(slot),
        table.state(slot),
        false,
        table.accuser(slot),
        table.claim(slot).body());
  }

  private static MembersSnapshot.Tombstone bareTombstone(MemberTable table, int slot) {
    return new MembersSnapshot.Tombstone(
        table.id(slot), table.incarnation(slot), table.state(slot), false);
  }

  /// Restores the tombstones from before the restart.
  static void restoreTombstones(MembersSnapshot snapshot, Reaper reaper) {
    for (MembersSnapshot.Tombstone each : snapshot.tombstones().reversed()) {
      reaper.add(
          new MembersSnapshot.Tombstone(
              each.id(), each.incarnation(), each.state(), each.reaped()));
    }
  }

  /// Restores the gone members that were in the member list before the restart, without gossiping
  /// about them. Their ages are restored later, by [Swim#backdate].
  static void restoreGoneMembers(Step step, MembersSnapshot snapshot, View view) {
    MemberTable table = view.table();
    for (MembersSnapshot.Tombstone each : snapshot.tombstones()) {
      boolean validSize = each.profile().length <= Profile.BYTES_MAX;
      DecodedClaim decodedClaim = each.listed() && validSize ? view.read(step, claim(each)) : null;
      if (decodedClaim != null
          && table.merge(step.nowNanos(), decodedClaim, each.state(), each.accuser()) != null) {
        view.reaper().remove(each.id());
        table
            .evidence(table.slot(each.id()))
            .add(step.nowNanos(), Evidence.Kind.REMEMBERED, "", "");
      }
    }
  }

  /// Rebuilds a member's last announcement (its claim) from its tombstone. The claim says "left"
  /// only if the member left voluntarily. If the member was forced to leave, the tombstone names
  /// the node that removed it as the `accuser`.
  private static Claim claim(MembersSnapshot.Tombstone gone) {
    boolean left = gone.state() == MemberState.LEFT && gone.accuser().equals(NodeId.NONE);
    return new Claim(gone.id(), gone.incarnation(), left, gone.profile());
  }
}
