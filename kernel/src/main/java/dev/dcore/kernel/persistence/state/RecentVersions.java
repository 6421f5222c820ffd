package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.internal.base.Bytes;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/// A [StateStore]'s write buffer for superseded versions of keys. A version can be discarded once
/// the *horizon*, the oldest readable log position, has reached the write that replaced it. Most
/// versions are discarded before anyone reads them, so they never have to be written to the storage
/// backend.
///
/// Versions that do reach the backend are listed in its *garbage index* ([StateKeys]), sorted by
/// the log position at which they were replaced.
///
/// Invariant: this buffer has the same order as the garbage index. Versions are therefore discarded
/// in the same order whether or not they are buffered.
final class RecentVersions {
  /// Sorts the versions that one batch replaced in the same order as the garbage index.
  private static final Comparator<Replaced> INDEX_ORDER =
      Comparator.comparingLong(Replaced::writtenAt)
          .thenComparing(Replaced::key, (left, right) -> Arrays.compareUnsigned(left, right));

  private final ArrayDeque<Replaced> buffer = new ArrayDeque<>();

  /// A version that has been superseded.
  ///
  /// @param replacedAt the log position at which it was replaced
  /// @param writtenAt the log position at which it was written
  /// @param record the version, encoded as a [StateRecord]
  /// @param counted whether it counts towards the size limit for history, which the [Journal]
  ///   enforces
  record Replaced(long replacedAt, long writtenAt, byte[] key, byte[] record, boolean counted) {
    /// Returns how many bytes this version counts towards the size limit for history. It needs two
    /// backend entries: the version itself, and its entry in the garbage index.
    long bytes() {
      return counted ? Journal.size(key.length, record.length) + Journal.size(key.length, 0) : 0;
    }

    void writeTo(ByteWrites writes) {
      writes.put(StateKeys.version(StateKeys.HISTORY, key, writtenAt), record);
      writes.put(
          StateKeys.garbage(replacedAt, writtenAt, key),
          counted ? Bytes.ofLong(bytes()) : new byte[0]);
    }

    /// Decodes [#bytes] from the value of a garbage entry.
    static long bytes(byte[] garbage) {
      return garbage.length == 0 ? 0 : Bytes.getLong(garbage, 0);
    }
  }

  /// Buffers the versions that one batch replaced. Batches must be added in log order.
  void add(List<Replaced> versions) {
    if (!versions.isEmpty()) {
      versions.sort(INDEX_ORDER);
      buffer.addAll(versions);
    }
  }

  /// Discards up to `max` versions that were replaced at or before the horizon.
  ///
  /// @return the number of discarded versions
  int discard(long horizon, int max, Journal journal) {
    int discarded = 0;
    while (discarded < max && !buffer.isEmpty() && buffer.getFirst().replacedAt() <= horizon) {
      journal.addOtherBytes(-buffer.removeFirst().bytes());
      discarded++;
    }
    return discarded;
  }

  void clear() {
    buffer.clear();
  }

  /// Moves all buffered versions into the writes for the backend.
  void moveTo(ByteWrites writes, DueKeys garbage) {
    if (!buffer.isEmpty()) {
      garbage.added(buffer.getFirst().replacedAt());
    }
    buffer.forEach(each -> each.writeTo(writes));
    buffer.clear();
  }
}
