package dev.dcore.kernel.internal.store.watch;

import dev.dcore.kernel.store.KvChange;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvUpdate;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The changes to one key range at one revision. All watchers of that range share this object, so
/// the changes are stored and encoded only once. It must not be modified after a second watcher has
/// received it. Instances are compared by identity.
final class SharedChanges {
  /// Estimated heap overhead per change, in bytes, excluding its keys and values.
  private static final int CHANGE_OVERHEAD_BYTES = 96;

  final long revision;
  final List<KvChange> changes = new ArrayList<>();

  /// The reference count: the number of watchers that still have these changes in their backlog.
  /// While it is positive, the changes count once towards the total size of all backlogs.
  int holders;

  private long bytes;
  private byte @Nullable [] encodedNotice;
  private byte @Nullable [] encodedForFeeds;

  SharedChanges(long revision) {
    this.revision = revision;
  }

  void add(KvChange change) {
    changes.add(change);
    bytes += bytes(change.item()) + change.previous().map(SharedChanges::bytes).orElse(0L);
  }

  /// The size of the keys and values.
  long bytes() {
    return bytes;
  }

  long heapBytes() {
    return heapBytes(bytes, changes.size());
  }

  static long heapBytes(long bytes, int changes) {
    return bytes + (long) changes * CHANGE_OVERHEAD_BYTES;
  }

  private KvUpdate.Changes update() {
    return new KvUpdate.Changes(revision, changes);
  }

  /// Returns the encoding for a watch without options, whose changes have no previous values.
  byte[] encodedNotice() {
    if (encodedNotice == null) {
      encodedNotice = WatchMessages.UPDATES.encode(update());
    }
    return encodedNotice;
  }

  /// Returns the encoding for [WatchFeeds], which multiplex many watchers onto one watch.
  byte[] encodedForFeeds() {
    if (encodedForFeeds == null) {
      encodedForFeeds = FeedMessages.NOTICES.encode(new FeedMessages.Changed(update()));
    }
    return encodedForFeeds;
  }

  private static long bytes(KvItem item) {
    return (long) item.key().length + item.value().length;
  }
}
