package dev.dcore.kernel.internal.storage.log;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.storage.LogSizes;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Tracks the first and last record index of each *stream*. A stream is one of the logical logs
/// that share a physical [Log]. A prefix truncation raises a stream's first index, which never
/// decreases. A suffix truncation lowers its last index.
///
/// The encoded table is the payload of a [RecordKind#TRUNCATE_PREFIX] record. It is big endian, and
/// begins with the sequence number of the log's first retained record (`start`, 8 bytes). For each
/// stream, it then has the stream's number (4 bytes), first index (8) and last index (8). Every
/// such record lists all streams, so nothing is lost when a segment with an earlier truncation
/// record is deleted.
final class StreamTable {
  private int[] numbers = new int[4];
  private long[] firstIndexes = new long[4];
  private long[] lastIndexes = new long[4];
  private int count;

  /// The row of the last lookup, which is tried first.
  private int cachedRow;

  /// Returns the first index that is not truncated; 1 for an unknown stream.
  long first(int stream) {
    int row = row(stream);
    return row < 0 ? 1 : firstIndexes[row];
  }

  /// Returns the last index; 0 for an unknown stream.
  long last(int stream) {
    int row = row(stream);
    return row < 0 ? 0 : lastIndexes[row];
  }

  boolean knows(int stream) {
    return row(stream) >= 0;
  }

  /// Returns whether another stream can be added.
  boolean hasRoom() {
    return count < LogSizes.STREAMS_MAX;
  }

  /// Returns whether the stream is known and has no live record.
  boolean empty(int stream) {
    int row = row(stream);
    return row >= 0 && lastIndexes[row] < firstIndexes[row];
  }

  void onAppend(int stream, long index) {
    onAppend(stream, index, index);
  }

  /// Notes that data records with the indexes `first` through `last` were appended to the stream.
  void onAppend(int stream, long first, long last) {
    int row = row(stream);
    if (row < 0) {
      add(stream, first, last);
      return;
    }
    if (lastIndexes[row] < firstIndexes[row]) {
      firstIndexes[row] = Math.max(firstIndexes[row], first);
    }
    lastIndexes[row] = last;
  }

  void truncateSuffix(int stream, long from) {
    int row = row(stream);
    if (row >= 0) {
      lastIndexes[row] = Math.min(lastIndexes[row], from - 1);
    }
  }

  /// Removes the start of a stream's range.
  ///
  /// @param through the last index to remove
  void truncatePrefix(int stream, long through) {
    int row = row(stream);
    Invariant.check(row >= 0, "the stream is unknown");
    firstIndexes[row] = Math.max(firstIndexes[row], Math.min(through, lastIndexes[row]) + 1);
  }

  /// Returns the encoded size.
  int bytes() {
    return 8 + count * LogSizes.STREAM_ENTRY_BYTES;
  }

  byte[] encode(long start) {
    ByteBuffer bytes = ByteBuffer.allocate(bytes()).putLong(start);
    for (int row = 0; row < count; row++) {
      bytes.putInt(numbers[row]).putLong(firstIndexes[row]).putLong(lastIndexes[row]);
    }
    return bytes.array();
  }

  /// Replaces the ranges with those in a truncation record.
  ///
  /// @return the sequence number of the log's first retained record, or 0 if the payload is
  ///   malformed
  long decode(ByteBuffer bytes) {
    int entries = (bytes.remaining() - 8) / LogSizes.STREAM_ENTRY_BYTES;
    if (bytes.remaining() != 8 + entries * LogSizes.STREAM_ENTRY_BYTES
        || entries > LogSizes.STREAMS_MAX) {
      return 0;
    }
    long start = bytes.getLong();
    for (int i = 0; i < entries; i++) {
      int stream = bytes.getInt();
      long first = bytes.getLong();
      long last = bytes.getLong();
      int row = row(stream);
      if (row < 0) {
        if (!hasRoom()) {
          return 0;
        }
        add(stream, first, last);
      } else {
        firstIndexes[row] = first;
        lastIndexes[row] = last;
      }
    }
    return Math.max(start, 0);
  }

  private int row(int stream) {
    if (cachedRow < count && numbers[cachedRow] == stream) {
      return cachedRow;
    }
    for (int row = 0; row < count; row++) {
      if (numbers[row] == stream) {
        cachedRow = row;
        return row;
      }
    }
    return -1; // The stream has no row.
  }

  private void add(int stream, long first, long last) {
    Invariant.check(hasRoom(), "a log can have at most " + LogSizes.STREAMS_MAX + " streams");
    if (count == numbers.length) {
      numbers = Arrays.copyOf(numbers, 2 * count);
      firstIndexes = Arrays.copyOf(firstIndexes, 2 * count);
      lastIndexes = Arrays.copyOf(lastIndexes, 2 * count);
    }
    numbers[count] = stream;
    firstIndexes[count] = first;
    lastIndexes[count] = last;
    cachedRow = count;
    count++;
  }
}
