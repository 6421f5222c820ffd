package dev.dcore.kernel.internal.ports;

import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.internal.membership.MemberName;
import dev.dcore.kernel.internal.membership.swim.Swim;
import org.jspecify.annotations.Nullable;

/// The configuration of a node.
///
/// @param cluster the cluster's label. Nodes with different labels cannot join each other
/// @param group the consensus group that the node belongs to, or null for none
public record NodeConfig(
    String cluster, SwimConfig swim, Swim.Settings settings, @Nullable GroupConfig group) {
  /// @throws IllegalArgumentException if the label, the name or the advertised address is invalid
  public NodeConfig {
    MemberName.require("a cluster's label", cluster);
    MemberName.require("a member's name", settings.name());
    // This call throws if the address cannot be advertised to other nodes.
    settings.address().advertised();
  }

  /// Creates the configuration of a node that belongs to no group.
  public NodeConfig(String cluster, SwimConfig swim, Swim.Settings settings) {
    this(cluster, swim, settings, null);
  }

  public NodeConfig withGroup(GroupConfig other) {
    return new NodeConfig(cluster, swim, settings, other);
  }
}
