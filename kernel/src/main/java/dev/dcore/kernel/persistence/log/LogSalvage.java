package dev.dcore.kernel.persistence.log;

import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.persistence.DiskEvent;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.IntFunction;

/// Reads what is intact of a damaged log. It changes nothing. Damage to a segment's header, or the
/// loss of a file, may end it early.
public final class LogSalvage {
  /// Receiver of what it finds, in the order of the log.
  public interface Finds {
    void record(LogRecord record);

    /// So many records are lost here, one or more.
    void lost(long records);
  }

  private final Operations operations = new Operations();
  private final LogRecovery recovery;

  /// @param identity whose log it is
  /// @param memory of the disk
  public LogSalvage(
      LogConfig config, LogIdentity identity, IntFunction<ByteBuffer> memory, Finds finds) {
    this.recovery = new LogRecovery(config, operations, memory, identity, false, new Finder(finds));
  }

  /// The first sector of a segment's file, changed so that a log can begin with this segment.
  ///
  /// @param file begins with an intact header
  public static byte[] asFirstSegment(byte[] file) {
    byte[] header = Arrays.copyOf(file, SegmentHeader.BYTES);
    SegmentHeader.startHere(header);
    return header;
  }

  /// @param effects take the disk's operations, each a [LogEffect.Operation]
  public void begin(Effects<LogEffect> effects) {
    operations.begin(effects);
    recovery.begin();
    operations.end();
  }

  /// An operation has ended.
  public void on(DiskEvent event, Effects<LogEffect> effects) {
    operations.begin(effects);
    operations.ended(event.ticket());
    recovery.on(event);
    operations.end();
  }

  public boolean ended() {
    return recovery.ended() && operations.idle();
  }

  /// Whether no record that was synced can have come after those that were found or are known to be
  /// lost.
  public boolean endIsKnown() {
    return recovery.failure() == null && !recovery.doubtful();
  }

  /// Hands on the records of each segment.
  static final class Finder {
    private final Finds finds;

    private Finder(Finds finds) {
      this.finds = finds;
    }

    SegmentScan.Visitor in(Segment segment) {
      return new SegmentScan.Visitor() {
        @Override
        public void batch(BatchHeader header, RecordRuns runs, ByteBuffer buffer, int at) {
          segment.add(header.bytes(), header.checksum(), runs);
          int record = at + BatchHeader.BYTES;
          for (int i = 0; i < header.records(); i++) {
            LogRecord found = RecordFormat.decode(buffer, record, header.firstSequence() + i);
            if (found != null) {
              finds.record(found);
            }
            record += RecordFormat.bytes(RecordFormat.length(buffer, record));
          }
        }

        @Override
        public boolean skipsDamage() {
          return true;
        }

        @Override
        public void skipped(long records) {
          if (records > 0) {
            segment.skip(records);
            finds.lost(records);
          }
        }
      };
    }
  }
}
