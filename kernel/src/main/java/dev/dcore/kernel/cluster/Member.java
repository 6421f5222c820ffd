package dev.dcore.kernel.cluster;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.transport.Address;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A member of the cluster, as seen by one node (the observer).
///
/// @param state the member's state according to the observer
/// @param phase the lifecycle phase that the member last announced
/// @param incarnation SWIM's incarnation number, see [dev.dcore.kernel.identity.Incarnation]
/// @param protocol the protocol versions that the member supports
/// @param rttNanos the last round-trip time that the observer measured, or -1 if it has no
///   measurement
@Api
public record Member(
    NodeId id,
    String name,
    Address address,
    MemberState state,
    Phase phase,
    long incarnation,
    Metadata metadata,
    ProtocolRange protocol,
    long rttNanos) {
  /// Finds a member by name or id. If several match, a live member is preferred.
  ///
  /// @return null if no member matches, or if the member is dead or has left
  public static @Nullable Member named(String nameOrId, List<Member> members) {
    NodeId id = NodeId.parse(nameOrId);
    Member found = null;
    for (Member each : members) {
      boolean matches = each.name.equals(nameOrId) || each.id.equals(id);
      if (matches && (found == null || each.alive())) {
        found = each;
      }
    }
    return found != null && found.state.participates() ? found : null;
  }

  /// Returns whether the member participates in the cluster and is not suspected.
  public boolean alive() {
    return state == MemberState.ALIVE;
  }

  /// Returns whether the member was started as temporary: it never votes, and it is written off
  /// some time after it has died or left.
  public boolean temporary() {
    return Temporary.grace(metadata).isPresent();
  }
}
