package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.internal.base.Bytes;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// One entry of the Raft log. On disk, it is stored in a log record with the same index, so the
/// payload does not repeat the index:
///
/// ```text
///   kind (1 byte) | term (8 bytes, big endian) | data
/// ```
///
/// @param data the entry's content. The array must not be modified
public record Entry(long index, long term, Kind kind, byte[] data) {
  /// The size of an entry excluding its data.
  public static final int HEADER_BYTES = 9;

  /// Estimated heap overhead per entry, in bytes. It is significant, because most entries are
  /// small.
  private static final int OVERHEAD_BYTES = 72;

  /// The purpose of an entry. The codes are stored on disk, so new ones may be added, but existing
  /// ones must never change.
  public enum Kind {
    /// A command for the state machine.
    COMMAND(0),
    /// A new leader's first entry. Committing it also commits all earlier entries (section 6.4 of
    /// Ongaro's dissertation).
    NOOP(1),
    /// A [Configuration], which takes effect as soon as the entry is appended.
    CONFIGURATION(2),
    /// A placeholder for all entries up to this index, which a snapshot covers. Its data is the
    /// [Configuration] at that index. Never replicated.
    SNAPSHOT(3);

    private final byte code;

    Kind(int code) {
      this.code = (byte) code;
    }

    private static @Nullable Kind of(byte code) {
      for (Kind kind : values()) {
        if (kind.code == code) {
          return kind;
        }
      }
      return null;
    }
  }

  /// Returns the entry's encoded size in bytes.
  public int bytes() {
    return HEADER_BYTES + data.length;
  }

  /// Returns the entry's approximate heap size in bytes.
  public int memoryBytes() {
    return OVERHEAD_BYTES + data.length;
  }

  /// Encodes the entry as the payload of a log record.
  public byte[] payload() {
    return payload(new byte[bytes()]);
  }

  /// Encodes the payload at the start of a buffer, or in a new array if the buffer is too small.
  ///
  /// @return the array that was used. The payload starts at offset 0, and [#bytes] gives its length
  public byte[] payload(byte[] buffer) {
    byte[] payload = buffer.length < bytes() ? new byte[bytes()] : buffer;
    payload[0] = kind.code;
    Bytes.putLong(payload, 1, term);
    System.arraycopy(data, 0, payload, HEADER_BYTES, data.length);
    return payload;
  }

  /// @throws IllegalArgumentException if the payload is not an entry
  public static Entry of(long index, byte[] payload) {
    Kind kind = payload.length < HEADER_BYTES ? null : Kind.of(payload[0]);
    if (kind == null) {
      throw new IllegalArgumentException("record " + index + " is not a Raft entry");
    }
    byte[] data = Arrays.copyOfRange(payload, HEADER_BYTES, payload.length);
    return new Entry(index, Bytes.getLong(payload, 1), kind, data);
  }

  /// Returns a checksum of the entry's kind and data. Invariant checks use it to compare entries
  /// across replicas.
  public int checksum() {
    CRC32C crc = new CRC32C();
    crc.update(kind.code);
    crc.update(data);
    return (int) crc.getValue();
  }
}
