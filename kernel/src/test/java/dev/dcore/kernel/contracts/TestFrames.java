package dev.dcore.kernel.contracts;

import dev.dcore.kernel.internal.base.Invariant;
import java.nio.ByteBuffer;

/// Builds frames for transport tests. The first four bytes hold the total length in big-endian
/// order, and are the only part that a transport interprets. The next eight hold a number, and the
/// rest is a pattern derived from that number.
///
/// ```text
/// offset 0        4        12
///        +--------+--------+---------+
///        | length | number | pattern |
///        +--------+--------+---------+
/// ```
public final class TestFrames {
  public static final int BYTES_MIN = 12;

  private TestFrames() {}

  public static byte[] frame(long number, int bytes) {
    Invariant.check(bytes >= BYTES_MIN, "a test frame has at least " + BYTES_MIN + " bytes");
    byte[] frame = new byte[bytes];
    ByteBuffer.wrap(frame).putInt(bytes).putLong(number);
    for (int i = BYTES_MIN; i < bytes; i++) {
      frame[i] = (byte) (number * 31 + i);
    }
    return frame;
  }

  public static long number(byte[] frame) {
    return ByteBuffer.wrap(frame).getLong(Integer.BYTES);
  }
}
