package dev.dcore.kernel.internal.membership;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One node's weakly consistent member list, which SWIM maintains and the other protocols read.
/// Confined to the node's loop.
public interface Members {
  /// Returns all members as this node sees them, starting with itself. The list is empty until the
  /// node has started.
  List<Member> members();

  /// Returns the member with this id, which may be this node, or null if there is none.
  @Nullable Member member(NodeId id);

  /// Returns whether this member has died or left and a live member now uses its name. This happens
  /// when a node loses its data directory and rejoins with a new id.
  default boolean isReplaced(NodeId id) {
    return false;
  }
}
