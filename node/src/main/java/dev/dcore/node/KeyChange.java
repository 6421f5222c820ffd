package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// An event from [TextKeyValues#watch]. A revision is a number that increases with every write to
/// the store; all changes in one transaction have the same revision.
@Api
public sealed interface KeyChange {
  /// A snapshot of all watched keys and their values, as [TextKeyValues#list] returns them. It
  /// replaces any copy that the watcher keeps.
  ///
  /// Every watch starts with a snapshot. Another snapshot follows whenever the watcher has missed
  /// changes, because it was too slow or the server that it was connected to failed.
  record Snapshot(SortedMap<String, String> keys) implements KeyChange {
    public Snapshot {
      keys = Collections.unmodifiableSortedMap(new TreeMap<>(keys));
    }
  }

  /// A key was created or overwritten.
  record Put(String key, String value, long revision) implements KeyChange {}

  /// The key was deleted, or its lease ended.
  record Deleted(String key, long revision) implements KeyChange {}
}
