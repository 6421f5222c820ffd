package dev.dcore.sim.script;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.GroupConfig;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The consensus group of a script's nodes. Node ids are assigned before the first start, because
/// the group's configuration lists its voters by id: the first named node has id 1, and so on.
@Internal
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public final class ScriptGroup {
  private final Map<String, NodeId> ids = new LinkedHashMap<>();
  private @Nullable GroupConfig config;

  /// Sets the initial voters. Every node that starts afterwards belongs to the group.
  void setVoters(List<String> nodes) {
    if (config != null || nodes.isEmpty()) {
      throw new ScriptFailed("name the voters only once, before any node starts");
    }
    config = GroupConfig.of(nodes.stream().map(this::id).toList());
  }

  /// Returns the configuration of the group's nodes, or null if the script has no group.
  public @Nullable GroupConfig config() {
    return config;
  }

  /// Returns the id that is stored in a node's directory before its first start.
  public NodeId id(String node) {
    return ids.computeIfAbsent(node, _ -> new NodeId(0, ids.size() + 1L));
  }
}
