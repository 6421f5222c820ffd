package dev.dcore.kernel.persistence.log;

import dev.dcore.kernel.base.Invariant;
import dev.dcore.kernel.persistence.DiskOperation;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;
import java.util.zip.CRC32C;

/// Reads a segment's batches in their order, each checked, up to the first that is not what has to
/// follow; and then searches the rest of the file for headers that are intact all the same, since
/// what they say about `durableThrough` decides whether the end is one.
///
/// It reads ahead: while one chunk is checked, the next is read. A batch that lies across two
/// chunks is moved before the second one.
final class SegmentScan {
  /// Read at a time: enough that a disk streams, and little beside a process's memory.
  private static final int CHUNK_BYTES = 1 << 20;

  /// What a tail without batches is compared with.
  private static final ByteBuffer ZEROS = ByteBuffer.allocate(16 << 10);

  private enum Mode {
    CHAIN,
    SEARCH,
    ENDED
  }

  /// Sees each batch in its turn.
  interface Visitor {
    /// For callers that only want to know where the batches end.
    Visitor NONE = (_, _, _, _) -> {};

    /// @param runs its records, until the call returns
    /// @param buffer holds the batch at `at`, also until then
    void batch(BatchHeader header, RecordRuns runs, ByteBuffer buffer, int at);

    /// Whether the scan goes on with the next intact batch after damage. It never does after a
    /// batch that was never wholly on the disk: there the log had its end.
    default boolean skipsDamage() {
      return false;
    }

    /// So many records are lost before the next batch.
    default void skipped(long records) {}
  }

  private final int batchBytesMax;
  private final int chunkBytes;
  private final ByteBuffer[] areas;
  private final CRC32C crc = new CRC32C();
  private final RecordRuns runs = new RecordRuns();

  private String file = "";
  private long fileBytes;
  private long capacity;
  private boolean recycled;
  private long log;
  private boolean anyLog;
  private long ordinal;
  private long through;
  private Visitor visitor = Visitor.NONE;

  private Mode mode = Mode.ENDED;
  // Of reads: the next to ask for, and the next to complete.
  private long askOffset;
  private long chunkOffset;
  private int asked;
  private int completed;
  private int carry;

  private long position;
  private long nextSequence;
  private int chain;

  /// Why no batch follows; empty when there is nothing but zeros.
  private String reason = "";

  /// Whether zeros follow the last batch, as far as a header would go.
  private boolean endIsBlank;

  private boolean cutOff;

  private long marks;
  private long next;
  private int headersBeyond;
  private long firstBeyond;
  private long lastNonZero;

  /// @param memory of the disk
  /// @param batchBytesMax no batch that it will meet is larger
  /// @param fileBytesMax no file either; where they are small, so is what it takes to read them
  SegmentScan(IntFunction<ByteBuffer> memory, int batchBytesMax, long fileBytesMax) {
    this.batchBytesMax = batchBytesMax;
    this.chunkBytes = Math.clamp(fileBytesMax, SegmentHeader.BYTES, CHUNK_BYTES);
    this.areas =
        new ByteBuffer[] {
          memory.apply(batchBytesMax + chunkBytes), memory.apply(batchBytesMax + chunkBytes)
        };
  }

  /// Read at a time.
  int chunkBytes() {
    return chunkBytes;
  }

  /// Begins with the batch at a place.
  ///
  /// @param last the scan ends with the batch of this sequence and searches no further; the largest
  ///   long for all there is
  void chain(Segment segment, Segment.Place from, long bytes, long last, Visitor sees) {
    begin(
        segment.file(), bytes, segment.header().identity().tag(), segment.ordinal(), from.offset());
    mode = Mode.CHAIN;
    anyLog = false;
    capacity = segment.header().capacity();
    recycled = segment.header().recycled();
    nextSequence = from.sequence();
    chain = from.chain();
    through = last;
    visitor = sees;
    if (nextSequence > through) {
      mode = Mode.ENDED;
    }
  }

  /// Only searches, a file that has no intact header.
  ///
  /// @param of any log when it is not known which one it was
  void search(String name, long bytes, long of, boolean any, long number) {
    begin(name, bytes, of, number, 0);
    visitor = Visitor.NONE;
    anyLog = any;
    mode = Mode.SEARCH;
  }

  private void begin(String name, long bytes, long of, long number, long from) {
    Invariant.check(mode == Mode.ENDED, "one scan at a time");
    file = name;
    fileBytes = bytes;
    log = of;
    ordinal = number;
    askOffset = from;
    chunkOffset = from;
    position = from;
    asked = 0;
    completed = 0;
    carry = 0;
    marks = 0;
    next = 0;
    headersBeyond = 0;
    firstBeyond = Long.MAX_VALUE;
    lastNonZero = -1;
    reason = "";
    endIsBlank = true;
    cutOff = true;
  }

  boolean ended() {
    return mode == Mode.ENDED && asked == completed;
  }

  /// The next read to ask for, when there is one to ask for now.
  boolean wantsRead() {
    return mode != Mode.ENDED && asked - completed < 2 && (asked == 0 || askOffset < fileBytes);
  }

  DiskOperation read() {
    ByteBuffer area = areas[asked & 1];
    int length = (int) Math.clamp(fileBytes - askOffset, 0L, chunkBytes);
    area.clear().position(batchBytesMax).limit(batchBytesMax + length);
    DiskOperation read = new DiskOperation.Read(file, askOffset, area.slice());
    area.clear();
    askOffset += length;
    asked++;
    return read;
  }

  /// Takes the oldest read that was asked for.
  void filled(int bytes) {
    Invariant.check(asked > completed, "a completion without a read");
    ByteBuffer area = areas[completed & 1];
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
        at = follow(area, at, limit, last);
      }
      found = false;
      if (mode == Mode.SEARCH) {
        at = seek(area, at, limit);
        found = mode == Mode.CHAIN;
      }
    } while (found);
    if (mode == Mode.SEARCH && last) {
      mode = Mode.ENDED;
    }
    if (mode != Mode.ENDED) {
      carry = limit - at;
      areas[completed & 1].put(batchBytesMax - carry, area, at, carry);
    }
  }

  private int follow(ByteBuffer area, int from, int limit, boolean last) {
    int at = from;
    while (mode == Mode.CHAIN) {
      if (limit - at < BatchHeader.BYTES) {
        if (last) {
          // What is after the last batch of a full segment is never written to.
          boolean full = fileBytes >= capacity;
          end(full ? "" : cutShortReason(), full, full);
        }
        return at;
      }
      BatchHeader header = BatchHeader.decode(area, at, crc);
      String wrong = header == null ? noHeader(area, at) : wrong(header);
      if (header == null || !wrong.isEmpty()) {
        end(
            wrong,
            header == null && wrong.isEmpty(),
            header == null && BatchHeader.neverBegun(area, at, limit, expected()));
        return at;
      }
      if (limit - at < header.bytes()) {
        if (last) {
          end(
              fileBytes < capacity ? cutShortReason() : "the file ends within a batch",
              false,
              false);
        }
        return at;
      }
      if (!header.bodyIntact(area, at, crc, runs)) {
        if (visitor.skipsDamage() && !header.lacksSector(area, at)) {
          visitor.skipped(header.records());
          pass(header);
          at += header.bytes();
          continue;
        }
        end("the records are not those of their checksum", false, header.lacksSector(area, at));
        return at;
      }
      visitor.batch(header, runs, area, at);
      pass(header);
      at += header.bytes();
    }
    return at;
  }

  private BatchHeader.Expected expected() {
    return new BatchHeader.Expected(
        log, ordinal, (int) position, nextSequence, chain, batchBytesMax);
  }

  private String cutShortReason() {
    return "the file was cut from " + capacity + " to " + fileBytes + " bytes";
  }

  private void pass(BatchHeader header) {
    marks = Math.max(marks, header.durableThrough());
    next = Math.max(next, header.next());
    position += header.bytes();
    if (header.records() > 0) {
      chain = header.checksum();
    }
    nextSequence += header.records();
    if (nextSequence > through) {
      mode = Mode.ENDED;
    }
  }

  private static String noHeader(ByteBuffer area, int at) {
    for (int i = 0; i < BatchHeader.BYTES; i += 8) {
      if (area.getLong(at + i) != 0) {
        return "there is no batch";
      }
    }
    return "";
  }

  private String wrong(BatchHeader header) {
    if (!here(header, position)) {
      return "the batch belongs elsewhere";
    }
    if (header.bytes() > batchBytesMax) {
      return "the batch is too large";
    }
    if (header.firstSequence() != nextSequence) {
      return "the batch begins with " + header.firstSequence();
    }
    if (header.previous() != chain) {
      return "the batch follows another one than this";
    }
    if (header.records() > 0 && header.lastSequence() > through) {
      return "the batch goes beyond " + through;
    }
    return "";
  }

  private boolean here(BatchHeader header, long offset) {
    return ours(header) && header.offset() == offset;
  }

  /// Whether it was written to this segment. One that lies at a wrong place by now tells as well
  /// that the segment was begun, and how far the log was synced.
  private boolean ours(BatchHeader header) {
    return (anyLog || header.log() == log) && header.ordinal() == ordinal;
  }

  private void end(String why, boolean blank, boolean neverWhole) {
    reason = why;
    endIsBlank = blank;
    cutOff = neverWhole;
    mode = Mode.SEARCH;
  }

  private int seek(ByteBuffer area, int from, int limit) {
    int at = from;
    long offset = chunkOffset - chunkBytes - (batchBytesMax - at);
    while (limit - at >= BatchHeader.BYTES) {
      long eight = area.getLong(at);
      if (eight == 0) {
        int zeros = zeros(area, at, limit - BatchHeader.BYTES + BatchHeader.ALIGNMENT);
        at += zeros;
        offset += zeros;
      } else {
        lastNonZero = offset;
        if (BatchHeader.mayBeAt(area, at)) {
          BatchHeader header = BatchHeader.decode(area, at, crc);
          if (header != null && ours(header)) {
            marks = Math.max(marks, header.durableThrough());
            next = Math.max(next, header.next());
            if (goesOnWith(header, offset)) {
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

  private boolean goesOnWith(BatchHeader header, long offset) {
    boolean follows =
        mode == Mode.SEARCH
            && visitor.skipsDamage()
            && !cutOff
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

  /// How many bytes from a place on are zero, in whole steps: most of a tail is, and this is as
  /// fast as it can be read.
  private static int zeros(ByteBuffer area, int at, int limit) {
    int length = Math.min(limit - at, ZEROS.capacity()) & -BatchHeader.ALIGNMENT;
    int different = area.slice(at, length).mismatch(ZEROS.slice(0, length));
    return different < 0 ? length : different & -BatchHeader.ALIGNMENT;
  }

  /// Where the first batch would be that is not there.
  long end() {
    return position;
  }

  long nextSequence() {
    return nextSequence;
  }

  int chain() {
    return chain;
  }

  /// The end of the batches, and what follows it.
  Recovered.Truncated cut() {
    return new Recovered.Truncated(file, position, nextSequence, bytesBeyond(), reason());
  }

  /// The same, when there has to be more.
  LogEffect.Corrupt corrupt() {
    return new LogEffect.Corrupt(file, position, nextSequence, reason());
  }

  private String reason() {
    return reason.isEmpty() ? "there are zeros where a batch was" : reason;
  }

  /// Whether there is anything after the last batch that cannot be of an older segment.
  boolean torn() {
    return !endIsBlank || headersBeyond > 0 || (!recycled && bytesBeyond() > 0);
  }

  /// Whether the file has lost its end, and perhaps batches with it. Its full length is durable
  /// before its header is written, so no crash explains that.
  boolean cutShort() {
    return fileBytes < capacity && !endIsBlank;
  }

  /// Whether the batch that is not there was never wholly on the disk. Then no sync of it ended,
  /// nor of any after it. Else it may have been damaged since.
  boolean cutOff() {
    return cutOff;
  }

  /// The highest `durableThrough` of all intact headers, also of those after the end.
  long marks() {
    return marks;
  }

  /// The ordinal of the segment in which the log goes on, when a [Seal] says so; else 0.
  long next() {
    return next;
  }

  /// Intact headers after the end.
  int headersBeyond() {
    return headersBeyond;
  }

  /// The lowest sequence with which one of these begins.
  long firstBeyond() {
    return firstBeyond;
  }

  /// How far after the end there is anything.
  private long bytesBeyond() {
    return lastNonZero < position ? 0 : Math.min(lastNonZero + 8, fileBytes) - position;
  }
}
