package dev.dcore.io.coordinators;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.state.KeyRange;

/// The key prefixes that define a [StoreLock]'s queue in the store.
///
/// @param ownPrefix the prefix under which a contender creates its key
/// @param blockerPrefix the prefix of the keys that can block the contender
/// @param rootPrefix the prefix of all contenders' keys
/// @param permits the maximum number of concurrent holders
record LockQueue(String ownPrefix, String blockerPrefix, String rootPrefix, int permits) {
  /// The key of a semaphore's contender contains the number of permits, followed by this separator.
  private static final String PERMITS_SEPARATOR = "of";

  /// Precedes the id in a semaphore's keys and its gate's, except in those of 0.7. Those have a
  /// hexadecimal digit there, so they sort first.
  private static final String SEMAPHORE_MARKER = "q";

  /// The marker for the keys of vacancy holders (see `ofVacancy`). It sorts before the ids of an
  /// election's candidates, which start with a hexadecimal digit.
  private static final String VACANCY = "#";

  static LockQueue ofWriters(String prefix) {
    return new LockQueue(prefix + "w/", prefix, prefix, 1);
  }

  static LockQueue ofPermits(String prefix, int permits) {
    return new LockQueue(
        prefix + permits + PERMITS_SEPARATOR + SEMAPHORE_MARKER, prefix, prefix, permits);
  }

  static LockQueue ofGate(String prefix) {
    return new LockQueue(prefix + SEMAPHORE_MARKER, prefix, prefix, 1);
  }

  /// Returns the queue of a read lock.
  ///
  /// @param writers how many writers may still be ahead of a reader when it gets the lock. A
  ///   downgrade passes 1, to allow for the caller's own write lock.
  static LockQueue ofReaders(String prefix, int writers) {
    return new LockQueue(prefix + "r/", prefix + "w/", prefix, writers + 1);
  }

  /// Returns the queue of an election's *vacancy*: a shared lock that prevents any candidate from
  /// becoming leader while it is held. Candidates wait for all earlier keys of the election, like
  /// writers. The vacancy's holders wait only for candidates, like readers.
  static LockQueue ofVacancy(String prefix) {
    return new LockQueue(prefix + VACANCY, prefix, prefix, 1);
  }

  /// The range of keys that this queue's contenders wait for.
  KeyRange awaited() {
    return ownPrefix.equals(blockerPrefix + VACANCY)
        ? keysWithBareIds()
        : KeyRange.ofPrefix(Bytes.utf8(blockerPrefix));
  }

  /// The keys with no marker before their ids: an election's candidates, or the programs of 0.7 at
  /// a gate.
  KeyRange keysWithBareIds() {
    return new KeyRange(Bytes.utf8(blockerPrefix + "0"), Bytes.utf8(blockerPrefix + "g"));
  }

  /// Whether a program of 0.7 has created this key of a semaphore.
  boolean lacksSemaphoreMarker(byte[] contender) {
    return Names.text(contender).indexOf(SEMAPHORE_MARKER, rootPrefix.length()) < 0;
  }

  /// Whether this queue's contenders exclude each other, as writers do.
  boolean isExclusive() {
    return ownPrefix.startsWith(blockerPrefix) && !ownPrefix.equals(blockerPrefix + VACANCY);
  }

  /// The prefix of the keys of all contenders with this semaphore's number of permits, or empty for
  /// a lock.
  String peerPrefix() {
    String prefix = rootPrefix + permits + PERMITS_SEPARATOR;
    return ownPrefix.startsWith(prefix) ? prefix : "";
  }

  /// @throws IllegalArgumentException if the key's contender uses another number of permits
  void requireSamePermits(String name, byte[] contender) {
    String key = Names.text(contender);
    int separator = key.indexOf(PERMITS_SEPARATOR, rootPrefix.length());
    if (separator > 0 && !key.startsWith(peerPrefix())) {
      throw new IllegalArgumentException(
          "others hold %s with %s permits, not %d: use the same number everywhere"
              .formatted(name, key.substring(rootPrefix.length(), separator), permits));
    }
  }
}
