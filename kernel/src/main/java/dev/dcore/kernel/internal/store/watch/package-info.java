/// Watches of keys, synced and unsynced as in etcd. Start with [Watches]. Live changes come from
/// [AppliedChanges], and earlier ones from [HistoryPages]. [WatchRequests] and [WatchFeeds] serve
/// the watchers.
///
/// Invariant: this package never changes the replicated state.
@NullMarked
package dev.dcore.kernel.internal.store.watch;

import org.jspecify.annotations.NullMarked;
