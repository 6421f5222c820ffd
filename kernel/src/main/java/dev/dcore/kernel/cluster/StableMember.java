package dev.dcore.kernel.cluster;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.NodeId;

/// One process in a [StableView], the member list that the cluster has agreed on.
///
/// @param boot how often the node has started. A restarted node counts as a different member
/// @param since the number of the view in which this process was most recently added
@Internal
public record StableMember(NodeId id, long boot, long since) {
  /// @throws IllegalArgumentException if a component is invalid
  public StableMember {
    requireProcess(id, boot);
    if (since < 1) {
      throw new IllegalArgumentException("since must be at least 1");
    }
  }

  static void requireProcess(NodeId id, long boot) {
    if (id.equals(NodeId.NONE) || boot < 1 || boot > Incarnation.BOOT_MAX) {
      throw new IllegalArgumentException("a member needs a valid id and boot number");
    }
  }
}
