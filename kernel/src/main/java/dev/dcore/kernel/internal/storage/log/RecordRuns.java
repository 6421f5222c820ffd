package dev.dcore.kernel.internal.storage.log;

import dev.dcore.kernel.internal.storage.LogSizes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.util.Arrays;

/// A run-length summary of the records in one batch, which is a single write to the log. The log
/// interleaves several logical logs, called streams. Consecutive data records of one stream have
/// consecutive indexes, so they are summarized as one *run*. Each truncation record is a run of its
/// own.
///
/// A batch of thousands of records has only a few runs, which keeps recovery fast. Recovery
/// compares each record's first eight bytes (length, stream and kind) with those of the previous
/// record, and decodes them only if they differ. An instance is reused for successive batches.
final class RecordRuns {
  private int records;
  private int count;
  private int[] streams = new int[4];
  private int[] kinds = new int[4];
  private long[] firstIndexes = new long[4];
  private long[] lastIndexes = new long[4];
  private int[] positions = new int[4];

  void clear() {
    records = 0;
    count = 0;
  }

  /// Returns the number of records in the batch.
  int records() {
    return records;
  }

  /// Returns the number of runs.
  int count() {
    return count;
  }

  int stream(int run) {
    return streams[run];
  }

  boolean is(int run, RecordKind kind) {
    return kinds[run] == kind.code();
  }

  /// Returns the index of the run's first record.
  long first(int run) {
    return firstIndexes[run];
  }

  long last(int run) {
    return lastIndexes[run];
  }

  /// Returns the buffer position of the run's first record.
  int position(int run) {
    return positions[run];
  }

  /// Adds a record of a batch that is being filled.
  void add(int stream, RecordKind kind, long index, int position) {
    records++;
    begin(stream, kind.code(), index, position);
    lastIndexes[count - 1] = index;
  }

  /// Returns the stream's number plus one if the batch holds only data records of a single stream,
  /// and otherwise 0.
  int soleStream() {
    boolean singleRun =
        count == 1 && is(0, RecordKind.DATA) && lastIndexes[0] - firstIndexes[0] == records - 1;
    return singleRun ? 1 + streams[0] : 0;
  }

  /// Replaces the content with a single run, without reading the records.
  ///
  /// @param soleStream the stream's number plus one, as returned by `soleStream()`
  /// @param index the index of the first record
  /// @param recordCount the number of records, at least 1
  void setSoleStream(int soleStream, long index, int recordCount, int position) {
    clear();
    begin(soleStream - 1, RecordKind.DATA.code(), index, position);
    lastIndexes[0] = index + recordCount - 1;
    records = recordCount;
  }

  /// Replaces the content with the runs of a batch's body.
  ///
  /// @param bytes the body's length, a multiple of 8
  /// @return whether the body consists of well-formed records
  boolean read(ByteBuffer from, int at, int bytes) {
    clear();
    // The values are only compared, so the native byte order saves a conversion.
    LongBuffer words = from.slice(at, bytes).order(ByteOrder.nativeOrder()).asLongBuffer();
    int end = words.limit();
    int next = 0;
    int last = 0;
    int recordWords = 0;
    long previousWord = 0;
    boolean inDataRun = false;
    while (next < end) {
      long word = words.get(next);
      if (!inDataRun || word != previousWord) {
        int position = at + 8 * next;
        int room = 8 * (end - next) - RecordFormat.HEADER_BYTES;
        if (room < 0
            || RecordFormat.length(from, position) < 0
            || RecordFormat.length(from, position) > room) {
          return false;
        }
        endRun(from, at + 8 * last);
        begin(
            RecordFormat.stream(from, position),
            RecordFormat.kind(from, position),
            RecordFormat.index(from, position),
            position);
        recordWords = LogSizes.recordBytes(RecordFormat.length(from, position)) / 8;
        previousWord = word;
        inDataRun = is(count - 1, RecordKind.DATA);
      }
      last = next;
      next += recordWords;
      records++;
    }
    if (next != end) {
      return false;
    }
    endRun(from, at + 8 * last);
    return true;
  }

  /// Records the last index of the current run, if there is a run.
  ///
  /// @param position the buffer position of the run's last record
  private void endRun(ByteBuffer from, int position) {
    if (count > 0) {
      lastIndexes[count - 1] = RecordFormat.index(from, position);
    }
  }

  /// Starts a run, unless the record extends the last one.
  private void begin(int stream, int kind, long index, int position) {
    if (count > 0
        && kind == RecordKind.DATA.code()
        && kinds[count - 1] == kind
        && streams[count - 1] == stream) {
      return;
    }
    if (count == streams.length) {
      grow();
    }
    streams[count] = stream;
    kinds[count] = kind;
    firstIndexes[count] = index;
    positions[count] = position;
    count++;
  }

  private void grow() {
    streams = Arrays.copyOf(streams, 2 * count);
    kinds = Arrays.copyOf(kinds, 2 * count);
    firstIndexes = Arrays.copyOf(firstIndexes, 2 * count);
    lastIndexes = Arrays.copyOf(lastIndexes, 2 * count);
    positions = Arrays.copyOf(positions, 2 * count);
  }
}
