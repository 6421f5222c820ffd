package dev.dcore.node;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// An event of [TextKeyValues#watch]. A revision is a number that rises with every write to the
/// store; the changes of one transaction share it.
public sealed interface KeyChange {
  /// All watched keys with their values: replace what you know by them. It comes first, and again
  /// in place of the changes that a watcher has missed: it was slow, or its agent failed.
  record Snapshot(SortedMap<String, String> keys) implements KeyChange {
    public Snapshot {
      keys = Collections.unmodifiableSortedMap(new TreeMap<>(keys));
    }
  }

  record Put(String key, String value, long revision) implements KeyChange {}

  /// The key was deleted, or its lease ended.
  record Deleted(String key, long revision) implements KeyChange {}
}
