package dev.dcore.kernel.internal.store.etcd;

import org.jspecify.annotations.Nullable;

/// A put or a deletion that a watch reports.
///
/// @param kv the key-value pair after the change. For a deletion, only the key and `modRevision`
///   are set
/// @param prevKv the pair before the change, or null if the watch did not request it or the key did
///   not exist
public record WatchEvent(KeyValue kv, @Nullable KeyValue prevKv) {
  public boolean deleted() {
    return kv.version() == 0;
  }
}
