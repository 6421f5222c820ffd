package dev.dcore.kernel.internal.recipes.locks;

import dev.dcore.kernel.store.KvItem;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The keys that a contender for a permit knows to be ahead of it. No key can join them later, so
/// one read of the queue and the deletions since then tell when the contender may hold.
///
/// A *peer* uses the same number of permits as the contender, and a *stranger* uses another. The
/// contender waits for every stranger, because holding beside one could exceed either limit.
///
/// Invariant: once the whole queue is read, this includes every older key that may still be held.
final class Rank {
  private final int permits;
  private final byte[] peerPrefix;
  private final SortedSet<byte[]> peers = new TreeSet<>(Arrays::compareUnsigned);
  private final SortedSet<byte[]> strangers = new TreeSet<>(Arrays::compareUnsigned);

  /// The keys that were released during the current read, whose answer may still list them.
  private final SortedSet<byte[]> released = new TreeSet<>(Arrays::compareUnsigned);

  private @Nullable KvItem oldest;

  /// The revision of the read's first page, or 0 before it arrives.
  private long revision;

  /// Whether the read has reached the end of the queue.
  private boolean isComplete;

  Rank(int permits, byte[] peerPrefix) {
    this.permits = permits;
    this.peerPrefix = peerPrefix;
  }

  /// Forgets everything, because a new read of the queue begins.
  void clear() {
    peers.clear();
    strangers.clear();
    released.clear();
    oldest = null;
    revision = 0;
    isComplete = false;
  }

  /// Adds the older keys of the read's next page. The pages need not have the same revision: a
  /// later page only lacks keys that have gone.
  void addPage(List<KvItem> older, long pageRevision, boolean isLast) {
    for (KvItem item : older) {
      if (!released.contains(item.key())) {
        (isPeer(item.key()) ? peers : strangers).add(item.key());
        if (oldest == null || item.createRevision() < oldest.createRevision()) {
          oldest = item;
        }
      }
    }
    revision = revision == 0 ? pageRevision : revision;
    isComplete = isLast;
  }

  /// Stops counting a key that was deleted or released.
  void remove(byte[] key) {
    peers.remove(key);
    strangers.remove(key);
  }

  /// Like [#remove], while a read is in flight.
  void exclude(byte[] key) {
    remove(key);
    released.add(key);
  }

  /// Whether the known keys are enough to make the contender wait.
  boolean blocks() {
    return peers.size() >= permits || hasStrangers();
  }

  boolean hasStrangers() {
    return !strangers.isEmpty();
  }

  boolean isComplete() {
    return isComplete;
  }

  long revision() {
    return revision;
  }

  Collection<byte[]> peers() {
    return Collections.unmodifiableSet(peers);
  }

  /// Returns the oldest key if it is a stranger's, and otherwise the peer's key that sorts first.
  /// The oldest key decides the number of permits: a stranger behind it is about to be refused.
  byte @Nullable [] blocker() {
    if (oldest != null && !isPeer(oldest.key())) {
      return oldest.key();
    }
    return peers.isEmpty() ? null : peers.first();
  }

  private boolean isPeer(byte[] key) {
    int length = peerPrefix.length;
    return key.length >= length && Arrays.equals(key, 0, length, peerPrefix, 0, length);
  }
}
