package dev.dcore.kernel.internal.wire.encoding;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Slice;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Reads the Protocol Buffers wire format from untrusted bytes, and throws `IOException` if they
/// are malformed. A length or tag is truncated to 32 bits, as in the Protocol Buffers library.
///
/// ```text
/// varint      1 to 10 bytes of 7 bits, lowest first; the top bit says that another follows
/// tag         varint: field number << 3 | wire type
/// fixed       8 bytes, little endian
/// delimited   length as a varint, then that many bytes
/// ```
public final class WireReader {
  public static final int VARINT = 0;
  public static final int FIXED = 1;
  public static final int DELIMITED = 2;
  private static final int GROUP = 3;
  private static final int FIXED_32 = 5;

  public static final int WIRE_TYPE_BITS = 3;

  private final byte[] bytes;
  private int position;

  /// The end of the innermost delimited value that was entered.
  private int limit;

  public WireReader(Slice slice) {
    this(slice.bytes(), slice.offset(), slice.end());
  }

  private WireReader(byte[] bytes, int position, int limit) {
    this.bytes = bytes;
    this.position = position;
    this.limit = limit;
  }

  public boolean hasMore() {
    return position < limit;
  }

  public int octet() throws IOException {
    return Byte.toUnsignedInt(bytes[take(1)]);
  }

  /// Reads a varint. Bits beyond the 64th are dropped.
  public long varint() throws IOException {
    if (position < limit && bytes[position] >= 0) {
      return bytes[position++];
    }
    return longVarint();
  }

  private long longVarint() throws IOException {
    long number = 0;
    for (int next = position, shift = 0; next < limit && shift < Long.SIZE; shift += 7) {
      byte part = bytes[next++];
      number |= (part & 0x7FL) << shift;
      if (part >= 0) {
        position = next;
        return number;
      }
    }
    throw new IOException("a varint is unterminated");
  }

  public int tag() throws IOException {
    int tag = (int) varint();
    if (tag >>> WIRE_TYPE_BITS == 0) {
      throw new IOException("a field has the number 0");
    }
    return tag;
  }

  public long fixed() throws IOException {
    return Long.reverseBytes(Bytes.getLong(bytes, take(Long.BYTES)));
  }

  public byte[] bytes() throws IOException {
    int from = take((int) varint());
    return Arrays.copyOfRange(bytes, from, position);
  }

  public String text() throws IOException {
    int from = take((int) varint());
    String text = new String(bytes, from, position - from, StandardCharsets.UTF_8);
    // The JDK replaces invalid UTF-8 with U+FFFD, but a valid string may also contain that
    // character. Re-encode the text to tell the two cases apart.
    if (text.indexOf('\uFFFD') >= 0) {
      byte[] reencoded = Bytes.utf8(text);
      if (!Arrays.equals(reencoded, 0, reencoded.length, bytes, from, position)) {
        throw new IOException("a string is not valid UTF-8");
      }
    }
    return text;
  }

  /// Returns a reader of the next delimited value. This reader continues after that value, however
  /// much of it the returned reader consumes.
  public WireReader nested() throws IOException {
    int from = take((int) varint());
    return new WireReader(bytes, from, position);
  }

  /// Limits reading to the next delimited value. Unlike [#nested], it allocates nothing.
  ///
  /// @return the previous limit, which must be passed to [#leave]
  public int enter() throws IOException {
    int outer = limit;
    int from = take((int) varint());
    limit = position;
    position = from;
    return outer;
  }

  /// Lifts the limit of [#enter], once the value has been read.
  public void leave(int outer) {
    limit = outer;
  }

  /// Skips the value that follows this tag.
  ///
  /// @throws IllegalArgumentException for the wire type "group", which is valid Protocol Buffers
  ///   but is not used here
  public void skip(int tag) throws IOException {
    long _ =
        switch (tag & ((1 << WIRE_TYPE_BITS) - 1)) {
          case VARINT -> varint();
          case FIXED -> take(Long.BYTES);
          case DELIMITED -> take((int) varint());
          case FIXED_32 -> take(Integer.BYTES);
          case GROUP -> throw new IllegalArgumentException("group fields are not supported");
          default -> throw new IOException("a field has no valid wire type");
        };
  }

  /// Advances by `length` bytes, and returns the offset of the first.
  private int take(int length) throws IOException {
    if (length < 0 || length > limit - position) {
      throw new IOException("a field is truncated");
    }
    int from = position;
    position += length;
    return from;
  }
}
