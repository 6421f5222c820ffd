package dev.dcore.kernel.internal.storage.log;

import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.base.Protocol;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.storage.LogSizes;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.DiskOperation;
import dev.dcore.kernel.persistence.log.LogRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Reads a [Log] from a given sequence (record number) and follows it as it grows. The reader sees
/// only acknowledged records and verifies every batch. Confined to the log's event loop.
///
/// The log may truncate records that the reader has not reached yet, and delete their file. The
/// reader then reports the gap, and resumes at the first retained record.
public final class LogReader implements Protocol<ReaderInput, ReaderEffect> {
  /// The size of the read buffer, which grows if a batch is larger.
  private static final int CHUNK_BYTES = 256 << 10;

  private final Log log;
  private final IntFunction<ByteBuffer> allocator;
  private final CRC32C crc = new CRC32C();
  private final RecordRuns runs = new RecordRuns();
  private ByteBuffer buffer;

  /// The next sequence to deliver.
  private long next;

  private boolean reading;

  /// The segment being read; null if it and `location` must be looked up again.
  private @Nullable Segment segment;

  /// The location of the next batch to read. That batch begins at or before sequence `next`.
  private Segment.Location location = new Segment.Location(0, 0, 0);

  /// @param from the first sequence to read
  /// @param allocator allocates the disk's buffers
  public LogReader(Log log, long from, IntFunction<ByteBuffer> allocator) {
    Invariant.check(from > 0, "from must be at least 1");
    this.log = log;
    this.next = from;
    this.allocator = allocator;
    this.buffer = allocator.apply(Math.min(CHUNK_BYTES, log.segmentBytes()));
  }

  /// Returns the next sequence to be read.
  public long next() {
    return next;
  }

  @Override
  public void step(long nowNanos, ReaderInput input, Effects<ReaderEffect> effects) {
    switch (input) {
      case ReaderInput.Next _ -> {
        Invariant.check(!reading, "a read is already in flight");
        read(effects);
      }
      case ReaderInput.Disk(DiskEvent event) -> {
        Invariant.check(reading, "no read is in flight");
        reading = false;
        onRead(event, effects);
      }
    }
  }

  private void read(Effects<ReaderEffect> effects) {
    if (next < log.start()) {
      next = log.start();
      segment = null;
      effects.add(new ReaderEffect.Dropped(next));
      return;
    }
    Segment target = next > log.acknowledged() ? null : log.segment(next);
    if (target == null) {
      effects.add(new ReaderEffect.AtEnd());
      return;
    }
    if (target != segment) {
      segment = target;
      location = target.locate(next);
    }
    reading = true;
    int length = (int) Math.min(buffer.capacity(), target.end() - location.offset());
    effects.add(
        new ReaderEffect.Operation(
            new DiskOperation.Read(target.file(), location.offset(), buffer.slice(0, length))));
  }

  private void onRead(DiskEvent event, Effects<ReaderEffect> effects) {
    switch (event) {
      case DiskEvent.Filled(long _, int bytes) -> onFilled(bytes, effects);
      case DiskEvent.Failed(long _, String reason, boolean _) -> onDamage(reason, effects);
      case DiskEvent.Done _, DiskEvent.Read _, DiskEvent.Listed _ ->
          Invariant.check(false, "expected the result of a partial read");
    }
  }

  private void onFilled(int bytes, Effects<ReaderEffect> effects) {
    Segment from = Invariant.present(segment, "no segment is being read");
    List<LogRecord> records = new ArrayList<>();
    BatchDefect defect = null;
    int at = 0;
    while (defect == null && location.sequence() <= log.acknowledged()) {
      if (bytes - at < BatchHeader.BYTES) {
        break;
      }
      BatchHeader header = BatchHeader.decode(buffer, at, crc);
      if (header == null) {
        defect = BatchDefect.INVALID_HEADER;
      } else if (!isExpectedBatch(header, from)) {
        defect = BatchDefect.MISPLACED;
      } else if (header.bytes() > buffer.capacity()) {
        buffer = allocator.apply(header.bytes());
        break;
      } else if (header.bytes() > bytes - at) {
        if (at > 0) {
          break;
        }
        // The batch is acknowledged and fits the buffer, so a short read means that the file was
        // truncated.
        defect = BatchDefect.END_OF_FILE;
      } else if (!header.allRecordsIntact(buffer, at, crc, runs)) {
        defect = BatchDefect.INVALID_BODY;
      } else if (header.lastSequence() > log.acknowledged()) {
        break;
      } else {
        collectRecords(header, at, records);
        at += header.bytes();
      }
    }
    if (!records.isEmpty()) {
      effects.add(new ReaderEffect.Records(records));
    } else if (defect != null) {
      onDamage(defect.reason(), effects);
    } else if (at == 0 && bytes < BatchHeader.BYTES && location.sequence() <= log.acknowledged()) {
      onDamage(BatchDefect.END_OF_FILE.reason(), effects);
    } else {
      read(effects);
    }
  }

  private boolean isExpectedBatch(BatchHeader header, Segment from) {
    return header.log() == from.header().identity().tag()
        && header.ordinal() == from.ordinal()
        && header.offset() == location.offset()
        && header.firstSequence() == location.sequence()
        && header.previous() == location.chain();
  }

  /// Adds the records of a verified batch to `records`, skipping those before sequence `next`. Then
  /// advances past the batch.
  private void collectRecords(BatchHeader header, int at, List<LogRecord> records) {
    int record = at + BatchHeader.BYTES;
    for (long sequence = header.firstSequence(); sequence <= header.lastSequence(); sequence++) {
      if (sequence >= next) {
        add(sequence, record, records);
      }
      record += LogSizes.recordBytes(RecordFormat.length(buffer, record));
    }
    int chain = header.records() > 0 ? header.checksum() : location.chain();
    location =
        new Segment.Location(location.offset() + header.bytes(), header.lastSequence() + 1, chain);
    next = Math.max(next, location.sequence());
  }

  private void add(long sequence, int record, List<LogRecord> records) {
    LogRecord found = RecordFormat.decode(buffer, record, sequence);
    if (found != null && (found.truncation() || found.index() >= log.firstIndex(found.stream()))) {
      records.add(found);
    }
  }

  private void onDamage(String reason, Effects<ReaderEffect> effects) {
    Segment from = Invariant.present(segment, "no segment is being read");
    segment = null;
    if (next < log.start()) {
      read(effects);
    } else {
      effects.add(new ReaderEffect.Damaged(from.file(), location.offset(), next, reason));
    }
  }
}
