package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.internal.base.Bytes;
import java.util.Arrays;

/// The metadata of a [Journal], which records the change history of all keys under one prefix. It
/// says which log positions the journal covers, and how large it is.
///
/// These fields are stored separately because the format of [StateMeta] must not change. An older
/// release has to decode that record before it can detect that the state is too new for it.
///
/// ```text
/// offset  0       8         16      24           32
///         +-------+---------+-------+------------+--------
///         | since | horizon | bytes | otherBytes | prefix      big endian
///         +-------+---------+-------+------------+--------
/// ```
///
/// @param prefix the prefix of the journaled keys; empty if the state has no journal
/// @param since the last position before the journal began; it never changes
/// @param horizon the position up to which changes may have been trimmed. The journal has every
///   change after both `since` and `horizon`
/// @param bytes the estimated memory used by all history ([StateView#historyBytes])
/// @param otherBytes how much of `bytes` is used by old versions of keys outside the prefix. They
///   count towards the same size limit as the journal
record JournalMeta(byte[] prefix, long since, long horizon, long bytes, long otherBytes) {
  static final JournalMeta NONE = new JournalMeta(new byte[0], Long.MAX_VALUE, 0, 0, 0);
  private static final int PREFIX_OFFSET = 4 * Long.BYTES;

  boolean exists() {
    return prefix.length > 0;
  }

  /// Whether this key is journaled.
  boolean covers(byte[] key) {
    return exists() && KeyRange.startsWith(key, prefix);
  }

  /// Whether all keys of this range are journaled.
  boolean covers(KeyRange range) {
    if (!covers(range.from())) {
      return false;
    }
    byte[] to = range.to();
    byte[] end = KeyRange.successor(prefix);
    return end == null || (to != null && Arrays.compareUnsigned(to, end) <= 0);
  }

  byte[] encode() {
    byte[] encoded = new byte[PREFIX_OFFSET + prefix.length];
    Bytes.putLong(encoded, 0, since);
    Bytes.putLong(encoded, Long.BYTES, horizon);
    Bytes.putLong(encoded, 2 * Long.BYTES, bytes);
    Bytes.putLong(encoded, 3 * Long.BYTES, otherBytes);
    System.arraycopy(prefix, 0, encoded, PREFIX_OFFSET, prefix.length);
    return encoded;
  }

  static JournalMeta decode(byte[] encoded) {
    return new JournalMeta(
        Arrays.copyOfRange(encoded, PREFIX_OFFSET, encoded.length),
        Bytes.getLong(encoded, 0),
        Bytes.getLong(encoded, Long.BYTES),
        Bytes.getLong(encoded, 2 * Long.BYTES),
        Bytes.getLong(encoded, 3 * Long.BYTES));
  }
}
