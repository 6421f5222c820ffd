package dev.dcore.kernel.cluster;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.identity.NodeId;

/// A process that a view change ([Cut]) adds to the cluster's agreed member list.
///
/// @param boot the node's boot number, which increases with every restart. A restarted node counts
///   as a new member
@Internal
public record Newcomer(NodeId id, long boot) {
  /// @throws IllegalArgumentException if the id or the boot number is invalid
  public Newcomer {
    StableMember.requireProcess(id, boot);
  }
}
