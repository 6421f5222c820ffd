package dev.dcore.node;

import dev.dcore.kernel.annotations.ExtensionPoint;

/// Receives the current entries of a replicated set or map, and then the changes that any member
/// makes to them. The calls are made one at a time on a dedicated virtual thread, and may block.
/// Exceptions from the listener are logged.
///
/// A slow listener skips to the latest state of each key. A key can be reported again although it
/// has not changed.
///
/// @param <V> the state of one key
@ExtensionPoint
@FunctionalInterface
public interface CrdtListener<V> {
  /// Receives the current state of one key.
  void changed(String key, V value);

  /// Called before all current entries are delivered. This happens at the start, after the listener
  /// has fallen behind by 8 MiB of changes, and when a remote client switches to another server
  /// (agent). The keys that were removed in the meantime are reported after those entries.
  default void resync() {}
}
