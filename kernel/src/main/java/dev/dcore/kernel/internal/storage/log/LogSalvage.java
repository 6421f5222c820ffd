package dev.dcore.kernel.internal.storage.log;

import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.internal.storage.LogSizes;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.persistence.log.LogIdentity;
import dev.dcore.kernel.persistence.log.LogRecord;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.IntFunction;

/// Reads the intact records of a damaged log without changing it. A damaged segment header or a
/// missing file may end the scan early.
public final class LogSalvage {
  /// A listener that receives the results of the scan, in log order.
  public interface Finds {
    void record(LogRecord record);

    /// Reports that this many records, at least one, are lost at this point.
    void lost(long records);
  }

  private final Operations operations = new Operations();
  private final LogRecovery recovery;

  /// @param identity the log's identity
  /// @param allocator the allocator of buffers for disk operations
  public LogSalvage(
      LogConfig config, LogIdentity identity, IntFunction<ByteBuffer> allocator, Finds listener) {
    this.recovery =
        new LogRecovery(config, operations, allocator, identity, false, new Collector(listener));
  }

  /// Returns a modified copy of a segment's header, which declares that the log starts at this
  /// segment. With that header, recovery does not need any earlier segment.
  ///
  /// @param file the file's content, which must begin with an intact header
  public static byte[] asFirstSegment(byte[] file) {
    byte[] header = Arrays.copyOf(file, SegmentHeader.BYTES);
    SegmentHeader.startHere(header);
    return header;
  }

  /// Starts the scan. Each disk operation that it needs is added to `effects` as a
  /// [LogEffect.Operation].
  public void begin(Effects<LogEffect> effects) {
    operations.begin(effects);
    recovery.begin();
    operations.end();
  }

  /// Handles the completion of a disk operation.
  public void on(DiskEvent event, Effects<LogEffect> effects) {
    operations.begin(effects);
    operations.onCompleted(event.ticket());
    recovery.on(event);
    operations.end();
  }

  public boolean ended() {
    return recovery.ended() && operations.idle();
  }

  /// Returns whether the scan has certainly reached the true end of the log. If so, every synced
  /// record has been either delivered or reported as lost.
  public boolean endIsKnown() {
    return recovery.failure() == null && !recovery.doubtful();
  }

  /// Passes the records of each scanned segment to [Finds], and makes the scan skip corrupt
  /// batches.
  static final class Collector {
    private final Finds listener;

    private Collector(Finds listener) {
      this.listener = listener;
    }

    /// Returns the visitor for the scan of this segment.
    SegmentScan.Visitor visitorFor(Segment segment) {
      return new SegmentScan.Visitor() {
        @Override
        public void batch(BatchHeader header, RecordRuns runs, ByteBuffer buffer, int at) {
          segment.add(header.bytes(), header.checksum(), runs);
          int record = at + BatchHeader.BYTES;
          for (int i = 0; i < header.records(); i++) {
            LogRecord found = RecordFormat.decode(buffer, record, header.firstSequence() + i);
            if (found != null) {
              listener.record(found);
            }
            record += LogSizes.recordBytes(RecordFormat.length(buffer, record));
          }
        }

        @Override
        public boolean skipsDamage() {
          return true; // After corruption, resume at the next intact batch.
        }

        @Override
        public void skipped(long records) {
          if (records > 0) {
            segment.skip(records);
            listener.lost(records);
          }
        }
      };
    }
  }
}
