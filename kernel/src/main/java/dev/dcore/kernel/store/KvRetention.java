package dev.dcore.kernel.store;

import dev.dcore.kernel.base.Bytes;
import java.nio.ByteBuffer;

/// The command with which a leader sets the limits of the history. It also discards a part of what
/// is beyond them, so a leader repeats it to free memory while nothing else is written. Clients
/// cannot send it.
///
/// ```text
/// offset  0      1       9       17         25
///         +------+-------+-------+----------+
///         | type | nanos | bytes | capacity |      big endian
///         +------+-------+-------+----------+
/// ```
///
/// @param capacity the largest state that the smallest replica takes, or 0 if that is unknown
record KvRetention(HistoryLimits limits, long capacity) {
  /// What applies until a leader says otherwise. Every replica has room for it.
  static final KvRetention INITIAL = new KvRetention(HistoryLimits.DEFAULT, 0);

  /// The version of [KvMachine] that has this command, and journals the changes of keys.
  static final int VERSION = 4;

  static final int BYTES = 1 + 3 * Long.BYTES;

  /// No other command of [KvMessages] may have this type.
  private static final byte TYPE = 127;

  static boolean isIn(byte[] command) {
    return command.length == BYTES && command[0] == TYPE;
  }

  byte[] encode() {
    return ByteBuffer.allocate(BYTES)
        .put(TYPE)
        .putLong(limits.nanos())
        .putLong(limits.bytes())
        .putLong(capacity)
        .array();
  }

  static KvRetention decode(byte[] bytes) {
    return new KvRetention(
        new HistoryLimits(Bytes.getLong(bytes, 1), Bytes.getLong(bytes, 1 + Long.BYTES)),
        Bytes.getLong(bytes, 1 + 2 * Long.BYTES));
  }
}
