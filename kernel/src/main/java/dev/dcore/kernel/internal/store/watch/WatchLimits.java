package dev.dcore.kernel.internal.store.watch;

import dev.dcore.kernel.internal.base.Invariant;

/// Limits on the watchers of one node. They may differ between replicas. A watcher that exceeds a
/// limit on pending changes loses nothing: it reads them from the history later.
///
/// @param watchersMax the maximum number of watchers; further ones are refused
/// @param eventsMax the maximum number of pending events per watcher
/// @param bytesMax the maximum size of the pending changes of all watchers; changes that watchers
///   share count once
/// @param scanMax the maximum number of changes read from the history per event loop step
public record WatchLimits(int watchersMax, int eventsMax, long bytesMax, int scanMax) {
  /// The default limits, chosen as follows:
  ///
  /// - `watchersMax` can be high, because an idle watcher takes only about 300 bytes.
  /// - `eventsMax` exceeds the maximum number of keys per lease, which are all deleted at once.
  /// - `bytesMax` is small, because pending changes are on the heap.
  /// - Reading `scanMax` changes takes a few milliseconds.
  public static final WatchLimits DEFAULT = new WatchLimits(100_000, 12_288, 8L << 20, 4_096);

  public WatchLimits {
    Invariant.check(
        watchersMax > 0 && eventsMax > 0 && bytesMax > 0 && scanMax > 0,
        "the watch limits must be positive");
  }
}
