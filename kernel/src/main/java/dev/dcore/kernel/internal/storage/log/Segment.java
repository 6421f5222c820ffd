package dev.dcore.kernel.internal.storage.log;

import dev.dcore.kernel.internal.base.Invariant;
import java.util.Arrays;
import java.util.HexFormat;

/// The in-memory metadata of one segment file of the [Log]. It reflects exactly the batches passed
/// to [#add], in file order.
///
/// The log interleaves several logical logs, called *streams*. A record's *sequence* is its number
/// in the whole log, and its *index* is its position in its stream. This class tracks where the
/// batches end and the highest index of each stream. It also keeps a sparse index that maps
/// sequences to file offsets.
final class Segment {
  /// The number of entries in the sparse index. Finding a record reads about 1/64 of the segment at
  /// most.
  private static final int SPARSE_INDEX_SIZE = 64;

  private final SegmentHeader header;
  private final String file;
  private long fileBytes;
  private long end = SegmentHeader.BYTES;
  private long nextSequence;
  private int chain;

  // The sparse index, held in three parallel arrays. Each entry is the location of one batch, and
  // the entries are spaced about evenly through the file.
  private final long[] sparseSequences = new long[SPARSE_INDEX_SIZE];
  private final int[] sparseOffsets = new int[SPARSE_INDEX_SIZE];
  private final int[] sparseChains = new int[SPARSE_INDEX_SIZE];
  private int sparseCount;

  /// The streams that have data in this segment; `lastIndexes` has the highest index of each.
  private int[] streams = new int[2];

  private long[] lastIndexes = new long[2];
  private int streamCount;

  Segment(String directory, SegmentHeader header, long fileBytes) {
    this.header = header;
    this.fileBytes = fileBytes;
    this.file = path(directory, header.ordinal());
    this.nextSequence = header.firstSequence();
    this.chain = header.chain();
  }

  /// A segment's file name is its *ordinal*, or number, in 16 hexadecimal digits, followed by
  /// `.log`. Names therefore sort by ordinal.
  static String path(String directory, long ordinal) {
    Invariant.check(ordinal > 0, "ordinal must be at least 1");
    String name = HexFormat.of().toHexDigits(ordinal) + ".log";
    return directory.isEmpty() ? name : directory + "/" + name;
  }

  /// Parses the ordinal from a segment's file name.
  ///
  /// @return 0 if the name is not that of a segment
  static long ordinalOf(String name) {
    return name.matches("[0-7][0-9a-f]{15}\\.log") ? HexFormat.fromHexDigitsToLong(name, 0, 16) : 0;
  }

  SegmentHeader header() {
    return header;
  }

  String file() {
    return file;
  }

  long fileBytes() {
    return fileBytes;
  }

  /// Shrinks the recorded file length so that it just holds the existing batches and the [Seal],
  /// the segment's end marker. No batch may be added afterwards.
  ///
  /// @return whether the length changed, in which case the caller must truncate the file
  boolean shrinkToFit() {
    long oldFileBytes = fileBytes;
    fileBytes = Math.min(fileBytes, end + BatchHeader.BYTES);
    return fileBytes < oldFileBytes;
  }

  long ordinal() {
    return header.ordinal();
  }

  long firstSequence() {
    return header.firstSequence();
  }

  /// Returns the offset of the next batch.
  long end() {
    return end;
  }

  long nextSequence() {
    return nextSequence;
  }

  /// Returns the checksum of the last non-empty batch. The next batch stores this checksum, which
  /// chains the batches together.
  int chain() {
    return chain;
  }

  /// Returns whether there is room for a batch and for the [Seal] after it.
  boolean fits(int batchBytes) {
    return end + batchBytes + BatchHeader.BYTES <= header.capacity();
  }

  /// Records a batch that was written or found at the segment's end.
  void add(int batchBytes, int checksum, RecordRuns runs) {
    if (sparseCount < SPARSE_INDEX_SIZE
        && end - SegmentHeader.BYTES >= sparseCount * (header.capacity() / SPARSE_INDEX_SIZE)) {
      sparseSequences[sparseCount] = nextSequence;
      sparseOffsets[sparseCount] = Math.toIntExact(end);
      sparseChains[sparseCount] = chain;
      sparseCount++;
    }
    for (int run = 0; run < runs.count(); run++) {
      if (runs.is(run, RecordKind.DATA)) {
        updateLastIndex(runs.stream(run), runs.last(run));
      }
    }
    end += batchBytes;
    nextSequence += runs.records();
    if (runs.records() > 0) {
      chain = checksum;
    }
  }

  /// Skips the sequences of records that [LogSalvage] found to be lost.
  void skip(long records) {
    nextSequence += records;
  }

  /// Returns where to start reading in order to find the record with this sequence. This is the
  /// nearest batch in the sparse index that begins at or before the record.
  Location locate(long sequence) {
    Invariant.check(sequence >= header.firstSequence(), "the sequence precedes this segment");
    int found = Arrays.binarySearch(sparseSequences, 0, sparseCount, sequence);
    int i = found >= 0 ? firstDuplicate(found) : -found - 2;
    return i < 0
        ? new Location(SegmentHeader.BYTES, header.firstSequence(), header.chain())
        : new Location(sparseOffsets[i], sparseSequences[i], sparseChains[i]);
  }

  /// Returns the first index entry with the same sequence as entry `found`. Duplicates occur
  /// because an empty batch has the same sequence as the batch that follows.
  private int firstDuplicate(int found) {
    int i = found;
    while (i > 0 && sparseSequences[i - 1] == sparseSequences[i]) {
      i--;
    }
    return i;
  }

  /// Returns whether this segment's data is no longer needed, because every stream has been
  /// truncated past its last record here.
  boolean droppable(StreamTable table) {
    for (int i = 0; i < streamCount; i++) {
      if (lastIndexes[i] >= table.first(streams[i])) {
        return false;
      }
    }
    return true;
  }

  private void updateLastIndex(int stream, long index) {
    for (int i = 0; i < streamCount; i++) {
      if (streams[i] == stream) {
        lastIndexes[i] = Math.max(lastIndexes[i], index);
        return;
      }
    }
    if (streamCount == streams.length) {
      streams = Arrays.copyOf(streams, 2 * streamCount);
      lastIndexes = Arrays.copyOf(lastIndexes, 2 * streamCount);
    }
    streams[streamCount] = stream;
    lastIndexes[streamCount] = index;
    streamCount++;
  }

  /// The location of a batch.
  ///
  /// @param sequence the sequence of its first record
  /// @param chain the checksum of the preceding batch
  record Location(long offset, long sequence, int chain) {}
}
