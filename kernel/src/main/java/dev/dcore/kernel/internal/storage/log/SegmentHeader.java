package dev.dcore.kernel.internal.storage.log;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.storage.LogSizes;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.persistence.log.LogIdentity;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.IntFunction;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The first sector of a segment file of the write-ahead log. A *sequence* is a record's number in
/// the log, and a *batch* holds the records of one write. Big endian:
///
/// ```text
/// offset  0        4         8          12       16          32        40
///         +--------+---------+----------+--------+-----------+---------+---------------+
///         | DCWS   | version | checksum | flags  | log's id  | ordinal | firstSequence |
///         +--------+---------+----------+--------+-----------+---------+---------------+
///         48             56               64                 72         80       84
///         +--------------+----------------+------------------+----------+--------+---------------+
///         | start        | durableThrough | rewrittenThrough | previous | chain  | batchBytesMax |
///         +--------------+----------------+------------------+----------+--------+---------------+
///         88        96        104            448                            512
///         +---------+---------+--------------+------------------------------+
///         | capacity| rewrites| zeros        | cluster: length, then UTF-8  |
///         +---------+---------+--------------+------------------------------+
/// ```
///
/// The checksum (CRC32C) covers the rest of the sector. Recovery rules:
///
/// - The header is synced before the segment's first batch is written. So a segment with a batch
///   but no intact header is corrupt.
/// - `ordinal` must match the file's name. Otherwise the file is preallocated, recycled or
///   misplaced, and is not this segment.
/// - All records before `firstSequence` are synced before the segment begins.
/// - A segment that recovery creates begins with copies of the records from `firstSequence` through
///   `rewrittenThrough` ([TailRewrite]). It is valid only once it holds all of them
///   ([NewestSegment]).
///
/// @param ordinal the segment's number, which a log never reuses
/// @param start the log's first retained sequence when the segment began
/// @param durableThrough always `firstSequence - 1`
/// @param rewrittenThrough the last copied sequence; `firstSequence - 1` if there are no copies
/// @param previous the ordinal of the preceding segment; 0 for the first
/// @param chain the checksum of the batch that precedes this segment's first
/// @param batchBytesMax the size limit of its batches
/// @param capacity the allocated length of the file
/// @param rewrites the ordinal of the segment from which records were copied, or 0. That segment is
///   deleted only after the copy is durable
/// @param recycled whether stale data may follow the last batch. That is so only in files that
///   release 0.7 and earlier reused
record SegmentHeader(
    LogIdentity identity,
    long ordinal,
    long firstSequence,
    long start,
    long durableThrough,
    long rewrittenThrough,
    long previous,
    int chain,
    int batchBytesMax,
    long capacity,
    long rewrites,
    boolean recycled) {
  static final int BYTES = LogSizes.SEGMENT_HEADER_BYTES;

  private static final int MAGIC = 0x44435753;

  /// The format version that this release writes. Versions 1 and 2 can still be read; [BatchHeader]
  /// describes how their batches differ.
  private static final int VERSION = 3;

  private static final int VERSION_OFFSET = 4;
  private static final int CHECKSUM_OFFSET = 8;
  private static final int FIRST_SEQUENCE_OFFSET = 40;
  private static final int START_OFFSET = 48;
  private static final int CLUSTER_OFFSET = 448;
  private static final int RECYCLED = 1;

  SegmentHeader {
    Invariant.check(
        ordinal > 0 && previous < ordinal, "ordinal must be positive and above previous");
    Invariant.check(
        firstSequence > 0 && start > 0 && start <= firstSequence,
        "start must be between 1 and firstSequence");
    Invariant.check(
        durableThrough == firstSequence - 1, "all records before a segment must be synced");
    Invariant.check(
        rewrittenThrough >= firstSequence - 1,
        "rewrittenThrough must be at least firstSequence - 1");
    Invariant.check(
        rewrites >= 0 && rewrites < ordinal, "rewritten records must come from an older segment");
    Invariant.check(
        batchBytesMax > 0 && capacity >= BYTES + batchBytesMax,
        "a segment must have room for its largest batch");
  }

  /// Returns the header of the segment that follows `last`, which must be fully synced.
  ///
  /// @param start the log's first retained sequence
  /// @param synced the sequence of the final record in `last`
  static SegmentHeader after(Segment last, long start, long synced, LogConfig config) {
    return new SegmentHeader(
        last.header().identity(),
        last.ordinal() + 1,
        last.nextSequence(),
        start,
        synced,
        synced,
        last.ordinal(),
        last.chain(),
        config.batchBytesMax(),
        config.segmentBytes(),
        0,
        false);
  }

  /// Returns the first bytes of the file: the header, and zeros in place of the first batch header.
  ByteBuffer image(IntFunction<ByteBuffer> allocator) {
    ByteBuffer bytes = allocator.apply(BYTES + BatchHeader.BYTES);
    encode(bytes);
    BatchHeader.writeZeros(bytes);
    return bytes.flip();
  }

  void encode(ByteBuffer to) {
    byte[] bytes = new byte[BYTES];
    ByteBuffer.wrap(bytes)
        .putInt(MAGIC)
        .putInt(VERSION)
        .putInt(0)
        .putInt(recycled ? RECYCLED : 0)
        .putLong(identity.high())
        .putLong(identity.low())
        .putLong(ordinal)
        .putLong(firstSequence)
        .putLong(start)
        .putLong(durableThrough)
        .putLong(rewrittenThrough)
        .putLong(previous)
        .putInt(chain)
        .putInt(batchBytesMax)
        .putLong(capacity)
        .putLong(rewrites);
    byte[] cluster = identity.cluster().getBytes(StandardCharsets.UTF_8);
    ByteBuffer.wrap(bytes).position(CLUSTER_OFFSET).putShort((short) cluster.length).put(cluster);
    ByteBuffer.wrap(bytes).putInt(CHECKSUM_OFFSET, checksum(bytes));
    to.put(bytes);
  }

  /// Decodes a header. Returns null unless it is intact and has a known version.
  static @Nullable SegmentHeader decode(byte[] bytes) {
    if (!intact(bytes) || version(bytes) < 1 || version(bytes) > VERSION) {
      return null;
    }
    ByteBuffer buffer = ByteBuffer.wrap(bytes).position(CHECKSUM_OFFSET + 4);
    int flags = buffer.getInt();
    long high = buffer.getLong();
    long low = buffer.getLong();
    int length = buffer.getShort(CLUSTER_OFFSET);
    if (length < 0 || length > LogIdentity.CLUSTER_BYTES_MAX) {
      return null;
    }
    String cluster = new String(bytes, CLUSTER_OFFSET + 2, length, StandardCharsets.UTF_8);
    try {
      return new SegmentHeader(
          new LogIdentity(high, low, cluster),
          buffer.getLong(),
          buffer.getLong(),
          buffer.getLong(),
          buffer.getLong(),
          buffer.getLong(),
          buffer.getLong(),
          buffer.getInt(),
          buffer.getInt(),
          buffer.getLong(),
          buffer.getLong(),
          (flags & RECYCLED) != 0);
    } catch (Invariant.Violation invalidFields) {
      return null;
    }
  }

  /// Rewrites an intact, encoded header in place so that the log starts at this segment's first
  /// record. Earlier segments are then no longer needed.
  static void startHere(byte[] bytes) {
    Invariant.check(intact(bytes), "cannot modify a damaged header");
    ByteBuffer header = ByteBuffer.wrap(bytes);
    header.putLong(START_OFFSET, header.getLong(FIRST_SEQUENCE_OFFSET));
    header.putInt(CHECKSUM_OFFSET, checksum(bytes));
  }

  /// Returns whether the bytes are an intact header that a newer release wrote.
  static boolean newer(byte[] bytes) {
    return intact(bytes) && version(bytes) > VERSION;
  }

  private static boolean intact(byte[] bytes) {
    return bytes.length == BYTES
        && ByteBuffer.wrap(bytes).getInt() == MAGIC
        && ByteBuffer.wrap(bytes).getInt(CHECKSUM_OFFSET) == checksum(bytes);
  }

  private static int version(byte[] bytes) {
    return ByteBuffer.wrap(bytes).getInt(VERSION_OFFSET);
  }

  private static int checksum(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, CHECKSUM_OFFSET);
    crc.update(bytes, CHECKSUM_OFFSET + 4, BYTES - CHECKSUM_OFFSET - 4);
    return (int) crc.getValue();
  }
}
