package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.cluster.ProtocolRange;
import dev.dcore.kernel.identity.NodeId;
import org.jspecify.annotations.Nullable;

/// Decides whether a node may join. Its name must not belong to another live member, it must use
/// the cluster's coordinator, and it must support a protocol version that all live members support.
/// *Live* means alive or suspect.
final class Admission {
  /// Why a node may not join.
  sealed interface Refusal {
    /// Returns the error message that is sent to the rejected node, for its operator to read.
    String message();
  }

  /// Another live member already uses the node's name.
  ///
  /// @param owner the profile of that member
  record NameTaken(Profile owner) implements Refusal {
    @Override
    public String message() {
      return "the name "
          + owner.name()
          + " belongs to another live member, at "
          + owner.address()
          + ": give this node another name, or stop that one";
    }
  }

  /// The node would keep its keys and locks elsewhere than the cluster does.
  record OtherCoordinator(String joiner, String cluster) implements Refusal {
    @Override
    public String message() {
      return "the joining node uses the coordinator %s, but the cluster uses %s: start it with the cluster's --coordinator, or stop all members to change that"
          .formatted(joiner, cluster);
    }
  }

  /// The node and the cluster have no protocol version in common.
  record Incompatible(ProtocolRange joiner, ProtocolRange cluster) implements Refusal {
    @Override
    public String message() {
      return "the joining node supports "
          + joiner
          + " of the protocol, but this cluster supports "
          + cluster
          + ": use a compatible release";
    }
  }

  private final Self self;
  private final MemberTable table;

  Admission(Self self, MemberTable table) {
    this.self = self;
    this.table = table;
  }

  /// Returns why the node may not join, or null if it may.
  @Nullable Refusal refusal(NodeId joiner, Profile profile) {
    if (joiner.equals(self.id())) {
      return null;
    }
    if (self.profile().name().equals(profile.name())) {
      return new NameTaken(self.profile());
    }
    // The table identifies each member by its slot, which is an index into the table.
    int owner = table.slot(profile.name());
    if (owner != MemberTable.NONE && !table.id(owner).equals(joiner) && table.participates(owner)) {
      return new NameTaken(table.profile(owner));
    }
    Refusal coordinator = checkCoordinator(joiner, profile.coordinator());
    return coordinator != null ? coordinator : checkVersions(profile.protocol());
  }

  /// A member that names no coordinator speaks for the live members that do. One of them may be on
  /// its way out after a refusal, so a single match is enough.
  private @Nullable Refusal checkCoordinator(NodeId joiner, String wanted) {
    String used = self.profile().coordinator();
    if (used.isEmpty() && !wanted.isEmpty()) {
      for (int slot = 0; slot < table.slots() && !used.equals(wanted); slot++) {
        if (table.has(slot) && table.participates(slot) && !table.id(slot).equals(joiner)) {
          String theirs = table.profile(slot).coordinator();
          used = theirs.isEmpty() ? used : theirs;
        }
      }
    }
    return wanted.isEmpty() || used.isEmpty() || used.equals(wanted)
        ? null
        : new OtherCoordinator(wanted, used);
  }

  private @Nullable Refusal checkVersions(ProtocolRange joiner) {
    // Fast path: the joiner supports the same versions as this node, so it is compatible with the
    // cluster.
    if (joiner.equals(self.profile().protocol())) {
      return null;
    }
    ProtocolRange commonVersions = commonVersions();
    if (commonVersions == null || ProtocolRange.common(commonVersions, joiner) != null) {
      return null;
    }
    return new Incompatible(joiner, commonVersions);
  }

  private @Nullable ProtocolRange commonVersions() {
    ProtocolRange common = self.profile().protocol();
    for (int slot = 0; slot < table.slots(); slot++) {
      if (common != null && table.has(slot) && table.participates(slot)) {
        common = ProtocolRange.common(common, table.profile(slot).protocol());
      }
    }
    return common;
  }
}
