package dev.dcore.io.internal.loop;

import dev.dcore.kernel.monitoring.TraceRecord;

/// Trace events of a node's disk.
public sealed interface DiskTrace extends TraceRecord {
  /// A file's sync has completed.
  ///
  /// @param tookNanos the time from the node's request until it received the completion
  record DiskSynced(String file, long tookNanos) implements DiskTrace {}
}
