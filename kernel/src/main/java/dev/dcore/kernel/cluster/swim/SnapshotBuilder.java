package dev.dcore.kernel.cluster.swim;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.seeding.MembersSnapshot;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Builds the snapshot of members that survives a restart, and takes it over at the next start: a
/// sample of those that take part, and all that are gone, as far as they fit.
final class SnapshotBuilder {
  private SnapshotBuilder() {}

  /// @param given what this node was told to say of itself when it started
  static MembersSnapshot of(View view, Metadata given, Choice sample) {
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
      tombstones.add(listed ? listed(table, slot) : unlisted(table, slot));
    }
    tombstones.addAll(view.reaper().tombstones());
    return new MembersSnapshot(
        living,
        tombstones.stream().limit(MembersSnapshot.TOMBSTONES_MAX).toList(),
        new MembersSnapshot.Described(given, view.self().profile().metadata()));
  }

  /// The latest first.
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

  private static MembersSnapshot.Tombstone listed(MemberTable table, int slot) {
    return new MembersSnapshot.Tombstone(
        table.id(slot),
        table.incarnation(slot),
        table.state(slot),
        false,
        table.accuser(slot),
        table.claim(slot).body());
  }

  private static MembersSnapshot.Tombstone unlisted(MemberTable table, int slot) {
    return new MembersSnapshot.Tombstone(
        table.id(slot), table.incarnation(slot), table.state(slot), false);
  }

  /// Takes over the tombstones of this node's last life.
  static void bury(MembersSnapshot snapshot, Reaper reaper) {
    for (MembersSnapshot.Tombstone each : snapshot.tombstones().reversed()) {
      reaper.add(
          new MembersSnapshot.Tombstone(
              each.id(), each.incarnation(), each.state(), each.reaped()));
    }
  }

  /// Lists those again that the last life of this node listed as gone. That is no news to other
  /// members, and how long they are listed begins anew, since no clock goes on while a node is
  /// down.
  static void list(Step step, MembersSnapshot snapshot, View view) {
    MemberTable table = view.table();
    for (MembersSnapshot.Tombstone each : snapshot.tombstones()) {
      boolean legal = each.profile().length <= Profile.BYTES_MAX;
      DecodedClaim known = each.listed() && legal ? view.read(step, claim(each)) : null;
      if (known != null
          && table.merge(step.nowNanos(), known, each.state(), each.accuser()) != null) {
        view.reaper().remove(each.id());
        table
            .evidence(table.slot(each.id()))
            .add(step.nowNanos(), Evidence.Kind.REMEMBERED, "", "");
      }
    }
  }

  /// A member without an accuser has said itself that it leaves.
  private static Claim claim(MembersSnapshot.Tombstone gone) {
    boolean left = gone.state() == MemberState.LEFT && gone.accuser().equals(NodeId.NONE);
    return new Claim(gone.id(), gone.incarnation(), left, gone.profile());
  }
}
