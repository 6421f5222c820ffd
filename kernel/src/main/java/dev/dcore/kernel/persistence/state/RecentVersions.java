package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.base.Bytes;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/// Replaced versions that the backend does not have yet, in the order in which they are to be
/// forgotten: most are forgotten before anybody asks for them, and then cost no change of a tree.
final class RecentVersions {
  /// As [StateKeys] orders them.
  private static final Comparator<Replaced> BY_KEY =
      Comparator.comparingLong(Replaced::written)
          .thenComparing(Replaced::key, (one, other) -> Arrays.compareUnsigned(one, other));

  private final ArrayDeque<Replaced> inOrder = new ArrayDeque<>();

  /// A version that is the newest no more.
  ///
  /// @param at the position that replaced it
  /// @param written its own position
  /// @param record a [StateRecord]
  /// @param counted whether it counts towards the limit of the [Journal]
  record Replaced(long at, long written, byte[] key, byte[] record, boolean counted) {
    /// Returns the size that it counts for.
    long bytes() {
      return counted ? Journal.size(key.length, record.length) + Journal.size(key.length, 0) : 0;
    }

    void writeTo(ByteWrites writes) {
      writes.put(StateKeys.version(StateKeys.HISTORY, key, written), record);
      writes.put(
          StateKeys.garbage(at, written, key), counted ? Bytes.ofLong(bytes()) : new byte[0]);
    }

    /// Returns [#bytes] from the value of an entry of the garbage.
    static long bytes(byte[] garbage) {
      return garbage.length == 0 ? 0 : Bytes.getLong(garbage, 0);
    }
  }

  /// @param ofBatch all that one batch has replaced, which comes after those before it
  void add(List<Replaced> ofBatch) {
    ofBatch.sort(BY_KEY);
    inOrder.addAll(ofBatch);
  }

  /// Forgets what was replaced up to a position.
  ///
  /// @param max how many at most
  /// @return how many
  int forget(long horizon, int max, Journal journal) {
    int forgotten = 0;
    while (forgotten < max && !inOrder.isEmpty() && inOrder.getFirst().at() <= horizon) {
      journal.count(-inOrder.removeFirst().bytes());
      forgotten++;
    }
    return forgotten;
  }

  void clear() {
    inOrder.clear();
  }

  /// Gives all to the backend.
  void moveTo(ByteWrites writes, DueKeys garbage) {
    if (!inOrder.isEmpty()) {
      garbage.added(inOrder.getFirst().at());
    }
    inOrder.forEach(each -> each.writeTo(writes));
    inOrder.clear();
  }
}
