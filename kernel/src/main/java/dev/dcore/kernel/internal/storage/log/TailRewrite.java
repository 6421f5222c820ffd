package dev.dcore.kernel.internal.storage.log;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.DiskOperation;
import dev.dcore.kernel.persistence.log.LogConfig;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.IntFunction;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Performs the writes of crash recovery. It creates the segment for new appends, and copies into
/// it the records that are not known to be synced. After a failed sync, such records can be
/// readable from the page cache without being on the disk, and only writing them again makes them
/// durable. They are copied from the *tip*, the newest segment that [LogRecovery] found.
///
/// Invariant: the log can be recovered after a crash at any step, because the tip is not deleted
/// before the copy is durable. Each step is durable before the next begins:
///
/// 1. Allocate a file with an ordinal (segment number) that has never been used. If a leftover file
///    is reused, erase its data, because only zeros let recovery tell a torn write from damage.
/// 2. Write the header. It names the last segment with a synced record as the predecessor. A later
///    segment would be unsafe, because even its header may not be on the disk.
/// 3. Copy the records.
/// 4. Write a [Seal], a pointer to the new segment, into the predecessor and into every later
///    segment that is now obsolete. If the new segment is ever lost, recovery finds a seal and
///    reports the loss, instead of mistaking an older segment for the end of the log.
final class TailRewrite {
  /// The size of the first segment. It is small because opening the log waits for its allocation;
  /// later segments are preallocated in the background.
  private static final int FIRST_BYTES = 4 << 20;

  /// The number of zeros in one write that erases a reused file.
  private static final int ERASED_BYTES = 1 << 20;

  private enum Stage {
    RENAMING,
    ERASING,
    RESERVING,
    SYNCING_ALLOCATION,
    LOCATING,
    WRITING_HEADER,
    SYNCING_HEADER,
    COPYING,
    SYNCING,
    SEALING,
    ENDED
  }

  private final LogConfig config;
  private final Operations operations;
  private final LogRecovery recovery;
  private final IntFunction<ByteBuffer> allocator;
  private final CRC32C crc = new CRC32C();

  /// The sizes of the completed reads that the scan has not yet processed.
  private final ArrayDeque<Integer> completedReads = new ArrayDeque<>();

  private final long ordinal;
  private final String file;

  /// The newest recovered segment, which is the source of the copy; null for a new log.
  private final @Nullable Segment tip;

  /// The segment that the new one follows; null if no record is known to be synced.
  private final @Nullable Segment predecessor;

  private final int batchBytesMax;
  private final long capacity;

  /// The ordinal of the leftover file that is reused, or null if the file is new.
  private final @Nullable Long reused;

  private Stage stage = Stage.RENAMING;
  private @Nullable Segment created;

  /// The offset from which the reused file is still to be erased. Its old header stays, as proof
  /// that a log existed.
  private long erased = SegmentHeader.BYTES;

  private @Nullable ByteBuffer zeros;

  /// The copied batches that are not yet submitted.
  private @Nullable ByteBuffer copyBuffer;

  /// Whether a write from `copyBuffer` is in flight.
  private boolean writing;

  private DiskEvent.@Nullable Failed failure;

  TailRewrite(
      LogConfig config,
      Operations operations,
      IntFunction<ByteBuffer> allocator,
      LogRecovery recovery) {
    this.config = config;
    this.operations = operations;
    this.recovery = recovery;
    this.allocator = allocator;
    this.ordinal = recovery.directory().unusedOrdinal();
    this.file = Segment.path(config.directory(), ordinal);
    this.tip = recovery.segments().isEmpty() ? null : recovery.segments().getLast();
    this.predecessor =
        recovery.retainedSegmentCount() == 0
            ? null
            : recovery.segments().get(recovery.retainedSegmentCount() - 1);
    this.batchBytesMax =
        Math.max(config.batchBytesMax(), tip == null ? 0 : tip.header().batchBytesMax());
    this.reused = largestLeftover();
    this.capacity =
        Math.max(
            Math.min(
                config.segmentBytes(),
                Math.max(FIRST_BYTES, reused == null ? 0 : recovery.bytes(reused))),
            SegmentHeader.BYTES
                + 2 * BatchHeader.BYTES
                + batchBytesMax
                + (needsCopy() ? tipBytes() : 0));
  }

  /// Chooses a file to reuse. Returns the ordinal of the largest leftover file that is newer than
  /// the tip, or null if there is none.
  ///
  /// Older files are not reused, because the truncation that made them obsolete may not be synced
  /// yet. A partly allocated file may be reused. On a full disk, it may hold the only space
  /// available for the new segment.
  private @Nullable Long largestLeftover() {
    long newest = tip == null ? 0 : tip.ordinal();
    Long found = null;
    for (long other : recovery.leftovers().reversed()) {
      if (other > newest && (found == null || recovery.bytes(other) > recovery.bytes(found))) {
        found = other;
      }
    }
    return found;
  }

  /// Whether the log ends in records that are not known to be synced, and so must be copied.
  private boolean needsCopy() {
    return recovery.last() > recovery.durable();
  }

  private long tipBytes() {
    return tip == null ? 0 : tip.end();
  }

  void begin() {
    if (reused == null) {
      reserve();
    } else {
      submit(new DiskOperation.Rename(Segment.path(config.directory(), reused), file));
    }
  }

  boolean ended() {
    return stage == Stage.ENDED;
  }

  /// Returns the disk error that stopped the rewrite, or null if there was none.
  DiskEvent.@Nullable Failed failure() {
    return failure;
  }

  @Nullable Long reused() {
    return reused;
  }

  Segment segment() {
    return Invariant.present(created, "the segment has not been created");
  }

  void on(DiskEvent event) {
    if (failure != null) {
      return;
    }
    switch (event) {
      case DiskEvent.Failed failed -> {
        failure = failed;
        stage = Stage.ENDED;
      }
      case DiskEvent.Done _ -> onDone();
      case DiskEvent.Filled(long _, int bytes) -> {
        completedReads.add(bytes);
        scan();
      }
      case DiskEvent.Read _, DiskEvent.Listed _ ->
          Invariant.check(false, "unexpected result of a listing or a whole-file read");
    }
  }

  private void onDone() {
    switch (stage) {
      case RENAMING -> {
        stage = Stage.ERASING;
        submit(new DiskOperation.SyncDirectory(config.directory()));
      }
      case ERASING -> erase();
      case RESERVING -> {
        stage = Stage.SYNCING_ALLOCATION;
        if (reused != null) {
          // An earlier sync of the reused file may have failed, so its length may not be durable.
          // Rewrite its last byte, so that the next sync persists the length. Otherwise a later
          // recovery could find the file too short, and report it as damaged.
          submit(
              new DiskOperation.Write(file, capacity - 1, allocator.apply(1).put((byte) 0).flip()));
        }
        submit(new DiskOperation.Sync(file));
        submit(new DiskOperation.SyncDirectory(config.directory()));
        if (!config.directory().isEmpty()) {
          // The empty name stands for the data directory.
          submit(new DiskOperation.SyncDirectory(""));
        }
      }
      case SYNCING_ALLOCATION -> {
        if (operations.idle()) {
          locate();
        }
      }
      case WRITING_HEADER -> {
        stage = Stage.SYNCING_HEADER;
        submit(new DiskOperation.Sync(file));
      }
      case SYNCING_HEADER -> copy();
      case COPYING -> {
        writing = false;
        scan();
      }
      case SYNCING -> seal();
      case SEALING -> {
        if (operations.idle()) {
          stage = Stage.ENDED;
        }
      }
      case LOCATING, ENDED -> Invariant.check(false, "unexpected disk event in stage " + stage);
    }
  }

  /// Overwrites the file instead of truncating it, so that a full disk cannot take its space.
  private void erase() {
    long leftover = Invariant.present(reused, "no file is reused");
    int length = Math.clamp(recovery.bytes(leftover) - erased, 0, ERASED_BYTES);
    if (length == 0 || isBlank(leftover)) {
      reserve();
      return;
    }
    if (zeros == null) {
      zeros = allocator.apply(length);
    }
    submit(new DiskOperation.Write(file, erased, zeros.slice(0, length)));
    erased += length;
  }

  private void reserve() {
    stage = Stage.RESERVING;
    submit(new DiskOperation.Reserve(file, capacity));
  }

  /// Scans the tip to find the offset at which the unsynced records begin, and the value of the
  /// chained checksum at that offset.
  private void locate() {
    stage = Stage.LOCATING;
    Segment source = tip;
    if (source == null || !needsCopy()) {
      writeHeader(source == null ? 0 : source.chain());
      return;
    }
    long first = recovery.durable() + 1;
    recovery
        .scan()
        .startChain(
            source,
            source.locate(first),
            recovery.bytes(source.ordinal()),
            recovery.durable(),
            SegmentScan.Visitor.NONE);
    scan();
  }

  private void writeHeader(int chain) {
    stage = Stage.WRITING_HEADER;
    SegmentHeader header =
        new SegmentHeader(
            Invariant.present(recovery.identity(), "the log's identity is unknown"),
            ordinal,
            recovery.durable() + 1,
            Math.min(recovery.start(), recovery.durable() + 1),
            recovery.durable(),
            recovery.last(),
            predecessor == null ? 0 : predecessor.ordinal(),
            chain,
            batchBytesMax,
            capacity,
            needsCopy() ? Invariant.present(tip, "there is no segment to copy from").ordinal() : 0,
            /* recycled= */ false);
    created = new Segment(config.directory(), header, capacity);
    submit(new DiskOperation.Write(file, 0, header.image(allocator)));
  }

  /// Whether a leftover file was preallocated to follow the tip, and so holds only zeros after its
  /// placeholder header.
  private boolean isBlank(long leftover) {
    var entry = recovery.directory().entries().get(leftover);
    SegmentHeader placeholder = entry == null ? null : entry.header();
    return tip != null && placeholder != null && placeholder.ordinal() == tip.ordinal();
  }

  private void copy() {
    if (!needsCopy()) {
      // There is nothing to copy, and the header is synced.
      seal();
      return;
    }
    stage = Stage.COPYING;
    Segment source = Invariant.present(tip, "there is no segment to copy from");
    copyBuffer = allocator.apply(batchBytesMax + recovery.scan().chunkBytes() + BatchHeader.BYTES);
    SegmentScan scan = recovery.scan();
    Segment.Location from = new Segment.Location(scan.end(), recovery.durable() + 1, scan.chain());
    scan.startChain(source, from, recovery.bytes(source.ordinal()), recovery.last(), this::onBatch);
    scan();
  }

  private void onBatch(BatchHeader header, RecordRuns runs, ByteBuffer buffer, int at) {
    if (header.records() == 0) {
      return;
    }
    ByteBuffer to = Invariant.present(copyBuffer, "the copy buffer is not allocated");
    Segment segment = segment();
    ByteBuffer batch = to.slice(to.position(), header.bytes());
    batch.put(0, buffer, at, header.bytes());
    int checksum =
        BatchHeader.encode(
            batch,
            crc,
            segment.header().identity().tag(),
            segment.ordinal(),
            Math.toIntExact(segment.end()),
            header.records(),
            header.firstSequence(),
            recovery.durable(),
            segment.chain(),
            header.run());
    segment.add(header.bytes(), checksum, runs);
    to.position(to.position() + header.bytes());
  }

  /// Processes the completed reads, unless the previous copy is still being written.
  private void scan() {
    SegmentScan scan = recovery.scan();
    while (!writing && !completedReads.isEmpty()) {
      scan.filled(completedReads.remove());
      write();
    }
    while (scan.wantsRead()) {
      submit(scan.read());
    }
    if (scan.ended() && !writing) {
      if (stage == Stage.LOCATING) {
        writeHeader(scan.chain());
      } else {
        onCopied();
      }
    }
  }

  private void onCopied() {
    if (segment().nextSequence() != recovery.last() + 1) {
      failure =
          new DiskEvent.Failed(
              0,
              Invariant.present(tip, "there is no segment to copy from").file()
                  + ": the segment changed between two reads");
      stage = Stage.ENDED;
      return;
    }
    stage = Stage.SYNCING;
    submit(new DiskOperation.Sync(file));
  }

  private void write() {
    ByteBuffer bytes = copyBuffer;
    if (bytes == null || bytes.position() == 0) {
      return;
    }
    int batchBytes = bytes.position();
    BatchHeader.writeZeros(bytes);
    int length = bytes.position();
    writing = true;
    submit(new DiskOperation.Write(file, segment().end() - batchBytes, bytes.slice(0, length)));
    bytes.clear();
  }

  /// Seals every segment that would become the tip if the new segment were lost: the predecessor
  /// and all later segments. The old tip's seal is placed after its records, so that a torn write
  /// cannot damage them.
  private void seal() {
    long predecessorOrdinal = 0;
    if (predecessor != null) {
      seal(predecessor);
      predecessorOrdinal = predecessor.ordinal();
    }
    for (Segment each : recovery.directory().startedAfter(predecessorOrdinal)) {
      if (reused == null || each.ordinal() != reused) {
        seal(tip != null && each.ordinal() == tip.ordinal() ? tip : each);
      }
    }
    stage = operations.idle() ? Stage.ENDED : Stage.SEALING;
  }

  private void seal(Segment segment) {
    if (Seal.fits(segment)) {
      submit(Seal.of(segment, ordinal, allocator));
      submit(new DiskOperation.Sync(segment.file()));
    }
  }

  private void submit(DiskOperation operation) {
    operations.submit(Operations.Part.RECOVERY, operation);
  }
}
