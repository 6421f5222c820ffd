package dev.dcore.kernel.internal.store.etcd;

import dev.dcore.kernel.persistence.state.KeyRange;

/// What a client sends on a stream of etcd's Watch service. The arrays must not be modified.
public sealed interface WatchRequest {
  /// Starts a watch.
  ///
  /// @param rangeEnd as for [EtcdKeys#range]
  /// @param startRevision the first revision to report, or 0 for the next one
  /// @param progressNotify whether the watch periodically reports its revision while it is idle
  /// @param noPut whether puts are filtered out
  /// @param noDelete whether deletions are filtered out
  /// @param prevKv whether events include what the key held before
  /// @param watchId the id of the watch, or 0 to let the stream choose one
  /// @param fragment whether a large response may be split into several
  record Create(
      byte[] key,
      byte[] rangeEnd,
      long startRevision,
      boolean progressNotify,
      boolean noPut,
      boolean noDelete,
      boolean prevKv,
      long watchId,
      boolean fragment)
      implements WatchRequest {
    /// A watch without options.
    public static Create of(byte[] key, byte[] rangeEnd, long startRevision) {
      return new Create(key, rangeEnd, startRevision, false, false, false, false, 0, false);
    }

    /// Returns the watched range. As in etcd, the empty key stands for the smallest key.
    public KeyRange keys() {
      return EtcdKeys.range(key.length == 0 ? new byte[1] : key, rangeEnd);
    }
  }

  /// A placeholder that clients never send. If a client lacks permission for a [Create], the server
  /// replaces the request with this one, so that the denial is sent in order with the other
  /// responses.
  record Denied(String reason) implements WatchRequest {}

  /// Ends a watch. An unknown id gets no response.
  record Cancel(long watchId) implements WatchRequest {}

  /// Asks for a revision up to which all watches of the stream have received their events.
  record Progress() implements WatchRequest {}
}
