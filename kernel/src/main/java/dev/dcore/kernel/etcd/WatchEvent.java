package dev.dcore.kernel.etcd;

import org.jspecify.annotations.Nullable;

/// A put or a deletion that a watch reports.
///
/// @param kv the key after the change; of a deleted key, only the key and `modRevision` are set
/// @param prevKv null unless it was requested and the key existed
public record WatchEvent(KeyValue kv, @Nullable KeyValue prevKv) {
  public boolean deleted() {
    return kv.version() == 0;
  }
}
