package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Invariant;
import java.nio.ByteBuffer;

/// The progress record: the state's log position and its totals. When a backend is filled from a
/// checkpoint or snapshot, this record is written last, so that a partial state never has one.
///
/// ```text
/// offset  0          8     16        24     32      40
///         +----------+-----+---------+------+-------+
///         | position | now | horizon | keys | bytes |      big endian
///         +----------+-----+---------+------+-------+
/// ```
///
/// @param position the position of the last batch
/// @param nowNanos the logical time
/// @param horizon the oldest position that can still be read
/// @param keys the number of keys
/// @param bytes the total size of the keys and their current values
record StateMeta(long position, long nowNanos, long horizon, long keys, long bytes) {
  static final StateMeta NONE = new StateMeta(0, 0, 0, 0, 0);
  private static final int BYTES = 5 * Long.BYTES;

  byte[] encode() {
    byte[] encoded = new byte[BYTES];
    Bytes.putLong(encoded, 0, position);
    Bytes.putLong(encoded, Long.BYTES, nowNanos);
    Bytes.putLong(encoded, 2 * Long.BYTES, horizon);
    Bytes.putLong(encoded, 3 * Long.BYTES, keys);
    Bytes.putLong(encoded, 4 * Long.BYTES, bytes);
    return encoded;
  }

  static StateMeta decode(byte[] bytes) {
    Invariant.check(bytes.length == BYTES, "a progress record has the wrong length");
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return new StateMeta(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong());
  }
}
