package dev.dcore.kernel.persistence.log;

import dev.dcore.kernel.base.Invariant;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.DiskOperation;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.IntFunction;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Makes the segment that a log goes on with after it was opened, and repeats in it all that may
/// not be synced: that may have been read from the memory of a system that failed to write it, and
/// only writing it anew brings it to the disk.
///
/// It has an ordinal that was never used, since what an interrupted attempt left there would be
/// taken for its own. Its name is durable before anything in it, its header before its batches, and
/// nothing counts before all of it is. It continues the last segment that holds something that was
/// synced: of a later one, even the header may be lost. What it does not need any more is sealed in
/// the end, and so is the segment that it continues, which keeps all that it has.
final class TailRewrite {
  /// Room for what comes first: the caller that opens a log waits while this is made, and the next
  /// segment is made in the background.
  private static final int FIRST_BYTES = 4 << 20;

  private enum Stage {
    RENAMING,
    SYNCING_NAME,
    RESERVING,
    SYNCING_ROOM,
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
  private final IntFunction<ByteBuffer> memory;
  private final CRC32C crc = new CRC32C();
  private final ArrayDeque<Integer> filled = new ArrayDeque<>();
  private final long ordinal;
  private final String file;
  private final @Nullable Segment tip;
  private final @Nullable Segment continued;
  private final int batchBytesMax;
  private final long capacity;
  private final @Nullable Long reused;

  private Stage stage = Stage.RENAMING;
  private @Nullable Segment made;
  private @Nullable ByteBuffer copy;
  private boolean writing;
  private DiskEvent.@Nullable Failed failure;

  TailRewrite(
      LogConfig config,
      Operations operations,
      IntFunction<ByteBuffer> memory,
      LogRecovery recovery) {
    this.config = config;
    this.operations = operations;
    this.recovery = recovery;
    this.memory = memory;
    this.ordinal = recovery.directory().unusedOrdinal();
    this.file = Segment.path(config.directory(), ordinal);
    this.tip = recovery.segments().isEmpty() ? null : recovery.segments().getLast();
    this.continued = recovery.needed() == 0 ? null : recovery.segments().get(recovery.needed() - 1);
    this.batchBytesMax =
        Math.max(config.batchBytesMax(), tip == null ? 0 : tip.header().batchBytesMax());
    this.reused = largest();
    this.capacity =
        Math.max(
            Math.min(
                config.segmentBytes(),
                Math.max(FIRST_BYTES, reused == null ? 0 : recovery.bytes(reused))),
            SegmentHeader.BYTES
                + 2 * BatchHeader.BYTES
                + batchBytesMax
                + (repeats() ? tipBytes() : 0));
  }

  /// The file with the most room already, of those newer than the log: an older one may be needed
  /// still, when the truncation that dropped it is among what is repeated. One that a full disk cut
  /// short serves as well, and with what it takes the disk may stay full for ever.
  private @Nullable Long largest() {
    long newest = tip == null ? 0 : tip.ordinal();
    Long found = null;
    for (long other : recovery.leftovers().reversed()) {
      if (other > newest && (found == null || recovery.bytes(other) > recovery.bytes(found))) {
        found = other;
      }
    }
    return found;
  }

  private boolean repeats() {
    return recovery.last() > recovery.durable();
  }

  private long tipBytes() {
    return tip == null ? 0 : tip.end();
  }

  void begin() {
    if (reused == null) {
      reserve();
    } else {
      ask(new DiskOperation.Rename(Segment.path(config.directory(), reused), file));
    }
  }

  boolean ended() {
    return stage == Stage.ENDED;
  }

  /// Null when the segment is made.
  DiskEvent.@Nullable Failed failure() {
    return failure;
  }

  /// The ordinal of the file that it took over.
  @Nullable Long reused() {
    return reused;
  }

  Segment made() {
    return Invariant.present(made, "the segment is made");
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
        filled.add(bytes);
        scan();
      }
      case DiskEvent.Read _, DiskEvent.Listed _ -> Invariant.check(false, "it lists no files");
    }
  }

  private void onDone() {
    switch (stage) {
      case RENAMING -> {
        stage = Stage.SYNCING_NAME;
        ask(new DiskOperation.SyncDirectory(config.directory()));
      }
      case SYNCING_NAME -> reserve();
      case RESERVING -> {
        stage = Stage.SYNCING_ROOM;
        if (reused != null) {
          // After a failed sync its length may be only in the system's memory, and a file that is
          // shorter than its header says counts as damaged.
          ask(new DiskOperation.Write(file, capacity - 1, memory.apply(1).put((byte) 0).flip()));
        }
        ask(new DiskOperation.Sync(file));
        ask(new DiskOperation.SyncDirectory(config.directory()));
        if (!config.directory().isEmpty()) {
          ask(new DiskOperation.SyncDirectory(""));
        }
      }
      case SYNCING_ROOM -> {
        if (operations.idle()) {
          locate();
        }
      }
      case WRITING_HEADER -> {
        stage = Stage.SYNCING_HEADER;
        ask(new DiskOperation.Sync(file));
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
      case LOCATING, ENDED -> Invariant.check(false, "a completion in stage " + stage);
    }
  }

  private void reserve() {
    stage = Stage.RESERVING;
    ask(new DiskOperation.Reserve(file, capacity));
  }

  /// Finds where in the tip the records begin that are repeated.
  private void locate() {
    stage = Stage.LOCATING;
    Segment old = tip;
    if (old == null || !repeats()) {
      writeHeader(old == null ? 0 : old.chain());
      return;
    }
    long first = recovery.durable() + 1;
    recovery
        .scan()
        .chain(
            old,
            old.place(first),
            recovery.bytes(old.ordinal()),
            recovery.durable(),
            SegmentScan.Visitor.NONE);
    scan();
  }

  private void writeHeader(int chain) {
    stage = Stage.WRITING_HEADER;
    SegmentHeader header =
        new SegmentHeader(
            Invariant.present(recovery.identity(), "a log is opened with its identity"),
            ordinal,
            recovery.durable() + 1,
            Math.min(recovery.start(), recovery.durable() + 1),
            recovery.durable(),
            recovery.last(),
            continued == null ? 0 : continued.ordinal(),
            chain,
            batchBytesMax,
            capacity,
            repeats() ? Invariant.present(tip, "there is something to repeat").ordinal() : 0,
            reused != null);
    made = new Segment(config.directory(), header, capacity);
    ask(new DiskOperation.Write(file, 0, header.image(memory)));
  }

  private void copy() {
    if (!repeats()) {
      // Nothing follows the header, and that is synced.
      seal();
      return;
    }
    stage = Stage.COPYING;
    Segment old = Invariant.present(tip, "there is something to repeat");
    copy = memory.apply(batchBytesMax + recovery.scan().chunkBytes() + BatchHeader.BYTES);
    SegmentScan scan = recovery.scan();
    Segment.Place from = new Segment.Place(scan.end(), recovery.durable() + 1, scan.chain());
    scan.chain(old, from, recovery.bytes(old.ordinal()), recovery.last(), this::onBatch);
    scan();
  }

  private void onBatch(BatchHeader header, RecordRuns runs, ByteBuffer buffer, int at) {
    if (header.records() == 0) {
      return;
    }
    ByteBuffer to = Invariant.present(copy, "there is room for a copy");
    Segment segment = made();
    ByteBuffer batch = to.slice(to.position(), header.bytes());
    batch.put(0, buffer, at, header.bytes());
    int checksum =
        BatchHeader.seal(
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

  /// Takes what was read, unless the copy before is still being written.
  private void scan() {
    SegmentScan scan = recovery.scan();
    while (!writing && !filled.isEmpty()) {
      scan.filled(filled.remove());
      write();
    }
    while (scan.wantsRead()) {
      ask(scan.read());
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
    if (made().nextSequence() != recovery.last() + 1) {
      failure =
          new DiskEvent.Failed(
              0,
              Invariant.present(tip, "it was read").file()
                  + ": the segment changed between two reads");
      stage = Stage.ENDED;
      return;
    }
    stage = Stage.SYNCING;
    ask(new DiskOperation.Sync(file));
  }

  private void write() {
    ByteBuffer bytes = copy;
    if (bytes == null || bytes.position() == 0) {
      return;
    }
    int batches = bytes.position();
    BatchHeader.blank(bytes);
    int length = bytes.position();
    writing = true;
    ask(new DiskOperation.Write(file, made().end() - batches, bytes.slice(0, length)));
    bytes.clear();
  }

  /// Whatever would be the tip without it says that the log goes on here: the last tip, behind its
  /// records, since a crash may tear what is written; the segment that it continues; and all others
  /// after that, which is no longer needed.
  private void seal() {
    long kept = 0;
    if (continued != null) {
      seal(continued);
      kept = continued.ordinal();
    }
    for (Segment each : recovery.directory().begunAfter(kept)) {
      if (reused == null || each.ordinal() != reused) {
        seal(tip != null && each.ordinal() == tip.ordinal() ? tip : each);
      }
    }
    stage = operations.idle() ? Stage.ENDED : Stage.SEALING;
  }

  private void seal(Segment before) {
    if (Seal.fits(before)) {
      ask(Seal.of(before, ordinal, memory));
      ask(new DiskOperation.Sync(before.file()));
    }
  }

  private void ask(DiskOperation operation) {
    operations.ask(Operations.Part.RECOVERY, operation);
  }
}
