package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.internal.base.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// The stored header of a [JournalSummary].
///
/// The [Journal] records the changes to all keys with a given prefix, and discards the oldest
/// changes over time. A read or a watch can still start at a discarded log position, provided that
/// it would miss no change. [ExpiredChanges] uses the three log positions in this header to check
/// that. It considers only *visible* keys, which are the journaled keys that do not start with
/// `hidden`.
///
/// ```text
/// offset  0       8        16          24
///         +-------+--------+-----------+--------
///         | floor | latest | discarded | hidden      big endian
///         +-------+--------+-----------+--------
/// ```
///
/// @param hidden the prefix of the keys that the summary ignores; empty if there is no summary
/// @param floor the summary's lower bound. It knows only the changes after this position.
/// @param latest an upper bound on the position of the last change to a visible key. It starts at
///   the position where the summary was created. The etcd API reports it as the current revision,
///   so clients start watches there. For that reason it is kept above `floor`, unless the log
///   itself ends at `floor`.
/// @param discarded the position of the newest discarded change to a visible key
record SummaryMeta(byte[] hidden, long floor, long latest, long discarded) {
  static final SummaryMeta NONE = new SummaryMeta(new byte[0], Long.MAX_VALUE, 0, 0);
  private static final int HIDDEN_OFFSET = 3 * Long.BYTES;

  boolean exists() {
    return hidden.length > 0;
  }

  /// Whether the summary covers this journaled key.
  boolean covers(byte[] key) {
    return exists() && !KeyRange.startsWith(key, hidden);
  }

  byte[] encode() {
    return ByteBuffer.allocate(HIDDEN_OFFSET + hidden.length)
        .putLong(floor)
        .putLong(latest)
        .putLong(discarded)
        .put(hidden)
        .array();
  }

  static SummaryMeta decode(byte[] encoded) {
    return new SummaryMeta(
        Arrays.copyOfRange(encoded, HIDDEN_OFFSET, encoded.length),
        Bytes.getLong(encoded, 0),
        Bytes.getLong(encoded, Long.BYTES),
        Bytes.getLong(encoded, 2 * Long.BYTES));
  }
}
