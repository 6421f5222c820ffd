package dev.dcore.kernel.internal.storage.log;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.storage.log.BatchHeader.Tear;
import dev.dcore.kernel.persistence.DiskOperation;
import dev.dcore.kernel.persistence.log.Recovered;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.IntFunction;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Reads one segment file of the write-ahead log for recovery. Records are written in batches,
/// which form a *chain*: each contains the checksum of its predecessor. The scan has two phases:
///
/// 1. `CHAIN` verifies the batches in order, and stops at the first one that is invalid or does not
///    follow its predecessor. The [Visitor] sees only verified batches.
/// 2. `SEARCH` looks for intact batch headers in the rest of the file. Each has a `durableThrough`,
///    the last sequence (record number) known to be synced when the header was written. If that
///    lies beyond the end of the chain, the cause is corruption rather than a torn write.
///
/// Reads are double-buffered: the next chunk is read while the current one is checked. If a batch
/// spans two chunks, its first part is copied in front of the second chunk.
final class SegmentScan {
  /// The size of one read: enough for sequential throughput, at little cost in memory.
  private static final int CHUNK_BYTES = 1 << 20;

  /// Lets a zero-filled tail be skipped by a bulk comparison.
  private static final ByteBuffer ZEROS = ByteBuffer.allocate(16 << 10);

  private enum Mode {
    CHAIN,
    SEARCH,
    ENDED
  }

  /// Receives the verified batches in order.
  interface Visitor {
    /// For callers that only want to know where the batches end.
    Visitor NONE = (_, _, _, _) -> {};

    /// Receives one verified batch.
    ///
    /// @param runs a summary of the batch's records, valid only during the call
    /// @param buffer the buffer that holds the batch at position `at`, valid only during the call
    void batch(BatchHeader header, RecordRuns runs, ByteBuffer buffer, int at);

    /// Returns whether the scan resumes at the next intact batch after corruption. It never resumes
    /// after a torn write, because the log ended there.
    default boolean skipsDamage() {
      return false;
    }

    /// Reports that this many records are lost before the next batch.
    default void skipped(long records) {}
  }

  private final IntFunction<ByteBuffer> allocator;
  private final int batchBytesMax;
  private final int chunkBytes;

  /// The two read buffers. Each has room for a partial batch in front of its chunk. They take
  /// megabytes outside the heap, so a new log, which has nothing to read, does not allocate them.
  private final ByteBuffer[] buffers = new ByteBuffer[2];

  private final CRC32C crc = new CRC32C();
  private final RecordRuns runs = new RecordRuns();

  private @Nullable String file;
  private long fileBytes;
  private long capacity;
  private boolean recycled;

  /// The `LogIdentity.tag` that batches must carry, unless `anyLog` is set.
  private long log;

  private boolean anyLog;
  private long ordinal;

  /// The scan stops after the batch that ends with this sequence.
  private long through;

  private Visitor visitor = Visitor.NONE;

  private Mode mode = Mode.ENDED;
  // The file offsets of the next read to submit, and of the next read to complete.
  private long readOffset;
  private long chunkOffset;
  private int submitted;
  private int completed;

  /// The number of unprocessed bytes that were carried over from the previous chunk.
  private int carry;

  /// The offset at which the next batch is expected.
  private long position;

  private long nextSequence;

  /// The checksum that the next batch must name as `previous`.
  private int chain;

  /// Why the chain ended; null if it has not, or if it ended at zeros or at the end of a full file.
  private @Nullable BatchDefect defect;

  /// Whether the bytes where the next batch header would be are all zeros.
  private boolean endIsBlank;

  private Tear tear = Tear.CERTAIN;

  private long durableThroughMax;
  private long nextOrdinal;
  private int headersBeyond;
  private long firstBeyond;

  /// The offset of the last non-zero word that the search saw, or -1.
  private long lastNonZero;

  /// @param allocator allocates the disk's buffers
  /// @param batchBytesMax the size of the largest possible batch
  /// @param fileBytesMax the length of the largest file, which limits the size of the buffers
  SegmentScan(IntFunction<ByteBuffer> allocator, int batchBytesMax, long fileBytesMax) {
    this.allocator = allocator;
    this.batchBytesMax = batchBytesMax;
    this.chunkBytes = Math.clamp(fileBytesMax, SegmentHeader.BYTES, CHUNK_BYTES);
  }

  int chunkBytes() {
    return chunkBytes;
  }

  /// Starts the `CHAIN` phase at the batch `from`.
  ///
  /// @param bytes the file's length
  /// @param last the last sequence to read, after which the scan ends without a `SEARCH` phase; or
  ///   `Long.MAX_VALUE` to scan the whole file
  void startChain(Segment segment, Segment.Location from, long bytes, long last, Visitor visitor) {
    begin(
        segment.file(), bytes, segment.header().identity().tag(), segment.ordinal(), from.offset());
    mode = Mode.CHAIN;
    anyLog = false;
    capacity = segment.header().capacity();
    recycled = segment.header().recycled();
    nextSequence = from.sequence();
    chain = from.chain();
    through = last;
    this.visitor = visitor;
    if (nextSequence > through) {
      mode = Mode.ENDED;
    }
  }

  /// Starts a search for batch headers in a file that has no intact segment header.
  ///
  /// @param acceptAnyLog whether to accept batches of any log, because the tag is unknown
  void startSearch(String name, long bytes, long tag, boolean acceptAnyLog, long segmentOrdinal) {
    begin(name, bytes, tag, segmentOrdinal, 0);
    visitor = Visitor.NONE;
    anyLog = acceptAnyLog;
    mode = Mode.SEARCH;
  }

  private void begin(String name, long bytes, long tag, long segmentOrdinal, long from) {
    Invariant.check(mode == Mode.ENDED, "a scan is already in progress");
    if (buffers[0] == null) {
      Arrays.setAll(buffers, _ -> allocator.apply(batchBytesMax + chunkBytes));
    }
    file = name;
    fileBytes = bytes;
    log = tag;
    ordinal = segmentOrdinal;
    readOffset = from;
    chunkOffset = from;
    position = from;
    submitted = 0;
    completed = 0;
    carry = 0;
    durableThroughMax = 0;
    nextOrdinal = 0;
    headersBeyond = 0;
    firstBeyond = Long.MAX_VALUE;
    lastNonZero = -1;
    defect = null;
    endIsBlank = true;
    tear = Tear.CERTAIN;
  }

  boolean ended() {
    return mode == Mode.ENDED && submitted == completed;
  }

  /// Returns whether the caller should submit another [#read] now.
  boolean wantsRead() {
    return mode != Mode.ENDED
        && submitted - completed < 2
        && (submitted == 0 || readOffset < fileBytes);
  }

  DiskOperation read() {
    ByteBuffer buffer = buffers[submitted & 1];
    int length = (int) Math.clamp(fileBytes - readOffset, 0L, chunkBytes);
    buffer.clear().position(batchBytesMax).limit(batchBytesMax + length);
    DiskOperation read = new DiskOperation.Read(file(), readOffset, buffer.slice());
    buffer.clear();
    readOffset += length;
    submitted++;
    return read;
  }

  /// Processes the data of the oldest outstanding read, which has just completed with this many
  /// bytes.
  void filled(int bytes) {
    Invariant.check(submitted > completed, "no read is in flight");
    ByteBuffer buffer = buffers[completed & 1];
    completed++;
    long before = chunkOffset;
    chunkOffset += chunkBytes;
    if (mode == Mode.ENDED) {
      return;
    }
    boolean last = before + bytes >= fileBytes || bytes < chunkBytes;
    int at = batchBytesMax - carry;
    int limit = batchBytesMax + bytes;
    boolean found;
    do {
      if (mode == Mode.CHAIN) {
        at = followChain(buffer, at, limit, last);
      }
      found = false;
      if (mode == Mode.SEARCH) {
        at = searchHeaders(buffer, at, limit);
        found = mode == Mode.CHAIN;
      }
    } while (found);
    if (mode == Mode.SEARCH && last) {
      mode = Mode.ENDED;
    }
    if (mode != Mode.ENDED) {
      carry = limit - at;
      buffers[completed & 1].put(batchBytesMax - carry, buffer, at, carry);
    }
  }

  /// The `CHAIN` phase: verifies batches, and returns the buffer position at which it stopped.
  private int followChain(ByteBuffer buffer, int from, int limit, boolean last) {
    int at = from;
    while (mode == Mode.CHAIN) {
      if (limit - at < BatchHeader.BYTES) {
        if (last) {
          // The space after the last batch of a full segment is never written.
          boolean full = fileBytes >= capacity;
          endChain(full ? null : fileTruncated(), full, full ? Tear.CERTAIN : Tear.POSSIBLE);
        }
        return at;
      }
      BatchHeader header = BatchHeader.decode(buffer, at, crc);
      BatchDefect found = header == null ? defectUnlessBlank(buffer, at) : defectOf(header);
      if (header == null || found != null) {
        endChain(
            found,
            header == null && found == null,
            header == null ? BatchHeader.headerTear(buffer, at, limit, expected()) : Tear.EXCLUDED);
        return at;
      }
      if (limit - at < header.bytes()) {
        if (last) {
          endChain(
              fileBytes < capacity ? fileTruncated() : BatchDefect.INCOMPLETE,
              false,
              Tear.POSSIBLE);
        }
        return at;
      }
      if (!header.bodyIntact(buffer, at, crc, runs)) {
        if (visitor.skipsDamage() && header.bodyTear(buffer, at) != Tear.CERTAIN) {
          visitor.skipped(header.records());
          advancePast(header);
          at += header.bytes();
          continue;
        }
        endChain(BatchDefect.INVALID_BODY, false, header.bodyTear(buffer, at));
        return at;
      }
      visitor.batch(header, runs, buffer, at);
      advancePast(header);
      at += header.bytes();
    }
    return at;
  }

  private BatchHeader.Expected expected() {
    return new BatchHeader.Expected(
        log, ordinal, (int) position, nextSequence, chain, batchBytesMax);
  }

  private BatchDefect fileTruncated() {
    return BatchDefect.fileTruncated(capacity, fileBytes);
  }

  private void advancePast(BatchHeader header) {
    durableThroughMax = Math.max(durableThroughMax, header.durableThrough());
    nextOrdinal = Math.max(nextOrdinal, header.nextOrdinal());
    position += header.bytes();
    if (header.records() > 0) {
      chain = header.checksum();
    }
    nextSequence += header.records();
    if (nextSequence > through) {
      mode = Mode.ENDED;
    }
  }

  private static @Nullable BatchDefect defectUnlessBlank(ByteBuffer buffer, int at) {
    for (int i = 0; i < BatchHeader.BYTES; i += 8) {
      if (buffer.getLong(at + i) != 0) {
        return BatchDefect.INVALID_HEADER;
      }
    }
    return null;
  }

  private @Nullable BatchDefect defectOf(BatchHeader header) {
    if (!belongsAt(header, position)) {
      return BatchDefect.MISPLACED;
    }
    if (header.bytes() > batchBytesMax) {
      return BatchDefect.TOO_LARGE;
    }
    if (header.firstSequence() != nextSequence) {
      return BatchDefect.beginsWith(header.firstSequence());
    }
    if (header.previous() != chain) {
      return BatchDefect.BROKEN_CHAIN;
    }
    if (header.records() > 0 && header.lastSequence() > through) {
      return BatchDefect.extendsBeyond(through);
    }
    return null;
  }

  private boolean belongsAt(BatchHeader header, long offset) {
    return belongsToSegment(header) && header.offset() == offset;
  }

  /// Returns whether the batch was written to this segment. Even a header at the wrong offset
  /// proves that the segment was started, and how far the log was synced.
  private boolean belongsToSegment(BatchHeader header) {
    return (anyLog || header.log() == log) && header.ordinal() == ordinal;
  }

  private void endChain(@Nullable BatchDefect cause, boolean blank, Tear found) {
    defect = cause;
    endIsBlank = blank;
    tear = found;
    mode = Mode.SEARCH;
  }

  /// The `SEARCH` phase: looks for headers, and returns the buffer position at which it stopped.
  private int searchHeaders(ByteBuffer buffer, int from, int limit) {
    int at = from;
    long offset = chunkOffset - chunkBytes - (batchBytesMax - at);
    while (limit - at >= BatchHeader.BYTES) {
      long word = buffer.getLong(at);
      if (word == 0) {
        int zeros = zeros(buffer, at, limit - BatchHeader.BYTES + BatchHeader.ALIGNMENT);
        at += zeros;
        offset += zeros;
      } else {
        lastNonZero = offset;
        if (BatchHeader.hasMagicAt(buffer, at)) {
          BatchHeader header = BatchHeader.decode(buffer, at, crc);
          if (header != null && belongsToSegment(header)) {
            durableThroughMax = Math.max(durableThroughMax, header.durableThrough());
            nextOrdinal = Math.max(nextOrdinal, header.nextOrdinal());
            if (tryResumeAt(header, offset)) {
              return at;
            }
            headersBeyond++;
            firstBeyond = Math.min(firstBeyond, header.firstSequence());
          }
        }
        at += BatchHeader.ALIGNMENT;
        offset += BatchHeader.ALIGNMENT;
      }
    }
    return at;
  }

  /// Resumes the `CHAIN` phase at this header, and returns whether it did. This requires a visitor
  /// that skips damage, and a header whose offset and sequences are plausible after the damaged
  /// batches.
  private boolean tryResumeAt(BatchHeader header, long offset) {
    boolean follows =
        mode == Mode.SEARCH
            && visitor.skipsDamage()
            && !tornForCertain()
            && offset > position
            && header.offset() == offset
            && header.bytes() <= batchBytesMax
            && header.firstSequence() >= nextSequence
            && header.lastSequence() <= through;
    if (follows) {
      visitor.skipped(header.firstSequence() - nextSequence);
      nextSequence = header.firstSequence();
      chain = header.previous();
      position = offset;
      headersBeyond = 0;
      lastNonZero = -1;
      mode = Mode.CHAIN;
    }
    return follows;
  }

  /// Counts the zero bytes from a position on, in multiples of the alignment. Most of a tail is
  /// zeros, so this is a bulk comparison.
  private static int zeros(ByteBuffer buffer, int at, int limit) {
    int length = Math.min(limit - at, ZEROS.capacity()) & -BatchHeader.ALIGNMENT;
    int different = buffer.slice(at, length).mismatch(ZEROS.slice(0, length));
    return different < 0 ? length : different & -BatchHeader.ALIGNMENT;
  }

  /// Returns the offset at which the valid batches end.
  long end() {
    return position;
  }

  long nextSequence() {
    return nextSequence;
  }

  int chain() {
    return chain;
  }

  /// Describes the end of the chain as a torn tail.
  Recovered.Truncated tornTail() {
    return new Recovered.Truncated(file(), position, nextSequence, bytesBeyond(), reason());
  }

  /// Describes the end of the chain as corruption.
  LogEffect.Corrupt corrupt() {
    return new LogEffect.Corrupt(file(), position, nextSequence, reason());
  }

  private String reason() {
    return (defect == null ? BatchDefect.ZEROS : defect).reason();
  }

  private String file() {
    return Invariant.present(file, "no scan has started");
  }

  /// Returns whether there is data after the last valid batch, ignoring stale data in a recycled
  /// file.
  boolean torn() {
    return !endIsBlank || headersBeyond > 0 || (!recycled && bytesBeyond() > 0);
  }

  /// Returns whether the file was truncated, possibly losing batches. A crash cannot cause this,
  /// because the file's full length is durable before its header is written.
  boolean fileWasTruncated() {
    return fileBytes < capacity && !endIsBlank;
  }

  /// Returns true if it is certain that the batch at which the chain broke was never completely
  /// written. In that case neither that batch nor any later one was synced. False means that the
  /// batch may have been synced and corrupted afterwards.
  boolean tornForCertain() {
    return tear == Tear.CERTAIN;
  }

  /// Returns whether no torn write can have left the batch at which the chain broke.
  boolean damagedForCertain() {
    return tear == Tear.EXCLUDED && !recycled;
  }

  /// Returns the highest `durableThrough` of all intact headers, including those after the chain.
  long durableThroughMax() {
    return durableThroughMax;
  }

  /// Returns the number of the next segment, as recorded in the [Seal] that closes this segment.
  /// Returns 0 if no seal was found.
  long nextOrdinal() {
    return nextOrdinal;
  }

  /// Returns the number of intact headers after the chain.
  int headersBeyond() {
    return headersBeyond;
  }

  /// Returns the lowest first sequence of the intact headers after the chain.
  long firstBeyond() {
    return firstBeyond;
  }

  /// Returns how far non-zero data extends beyond the chain.
  private long bytesBeyond() {
    return lastNonZero < position ? 0 : Math.min(lastNonZero + 8, fileBytes) - position;
  }
}
