package dev.dcore.kernel.internal.storage;

/// The sizes of the log's structures, which both its formats and the validation of its
/// configuration need.
public final class LogSizes {
  /// One sector, which disks write atomically.
  public static final int SEGMENT_HEADER_BYTES = 512;

  public static final int BATCH_HEADER_BYTES = 64;
  public static final int RECORD_HEADER_BYTES = 16;

  /// Maximum number of streams, which bounds the size of a truncation record. A node needs only a
  /// few.
  public static final int STREAMS_MAX = 256;

  public static final int STREAM_ENTRY_BYTES = 20;
  public static final int STREAM_TABLE_BYTES_MAX = 8 + STREAMS_MAX * STREAM_ENTRY_BYTES;

  private LogSizes() {}

  /// Returns the size of a record with this payload length, including header and padding.
  public static int recordBytes(int length) {
    return RECORD_HEADER_BYTES + ((length + 7) & -8);
  }
}
