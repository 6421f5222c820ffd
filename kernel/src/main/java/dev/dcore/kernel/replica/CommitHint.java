package dev.dcore.kernel.replica;

import dev.dcore.kernel.consensus.Entry;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.SharedDisk;
import dev.dcore.kernel.persistence.checkpoint.ChunkFormat;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongConsumer;

/// Remembers the last entry that a replica has applied. After a restart the replica applies its log
/// up to there without waiting for a leader, so local reads do not fall back to its checkpoint.
///
/// ```text
/// offset  0       8      16
///         +-------+------+----------+
///         | index | term | checksum |      big endian; the checksum covers the group's number too
///         +-------+------+----------+
/// ```
///
/// The file is never synced, and counts only if the log has an entry of that index and term. A hint
/// that is old, lost or damaged only makes the replica wait for a leader.
final class CommitHint {
  private static final String FILE = "committed";
  private static final int NUMBERS_BYTES = 16;
  private static final int BYTES = NUMBERS_BYTES + Integer.BYTES;
  private static final long NEVER = Long.MAX_VALUE;

  /// Time between two writes: a busy replica does not pay for one with each entry.
  private static final long PAUSE_NANOS = 100_000_000L;

  private final Disk disk;
  private LongConsumer onLoaded = _ -> {};
  private ByteBuffer found = ByteBuffer.allocate(0);
  private long group;
  private long index;
  private long term;
  private boolean unwritten;
  private boolean writing;
  private long pausedUntilNanos = Long.MIN_VALUE;

  CommitHint(SharedDisk disk) {
    this.disk = disk.of(this::onDisk);
  }

  /// @param then called with the time when it is read, or cannot be
  void load(LongConsumer then) {
    onLoaded = then;
    disk.read(0, FILE, BYTES);
  }

  /// The index of the entry that was applied last in an earlier life, or 0.
  ///
  /// @param log without gaps
  long among(List<Entry> log, long ofGroup) {
    if (log.isEmpty()
        || found.limit() != BYTES
        || found.getInt(NUMBERS_BYTES) != checksum(ofGroup, found)) {
      return 0;
    }
    long at = found.getLong(0) - log.getFirst().index();
    boolean there = at >= 0 && at < log.size();
    return there && log.get((int) at).term() == found.getLong(Long.BYTES) ? found.getLong(0) : 0;
  }

  void onApplied(long ofGroup, Entry entry) {
    group = ofGroup;
    index = entry.index();
    term = entry.term();
    unwritten = true;
  }

  boolean isWriting() {
    return writing;
  }

  long deadlineNanos() {
    return unwritten && !writing ? pausedUntilNanos : NEVER;
  }

  void writeIfDue(long nowNanos) {
    if (nowNanos >= deadlineNanos()) {
      unwritten = false;
      writing = true;
      pausedUntilNanos = nowNanos + PAUSE_NANOS;
      ByteBuffer hint = ByteBuffer.allocate(BYTES).putLong(index).putLong(term);
      disk.write(0, FILE, 0, hint.putInt(checksum(group, hint)).array());
    }
  }

  private void onDisk(long nowNanos, DiskEvent event) {
    if (writing) {
      writing = false;
      return;
    }
    if (event instanceof DiskEvent.Read(long _, byte[] bytes)) {
      found = ByteBuffer.wrap(bytes);
    }
    onLoaded.accept(nowNanos);
  }

  private static int checksum(long group, ByteBuffer hint) {
    return ChunkFormat.checksum(group, 0, hint.slice(0, NUMBERS_BYTES));
  }
}
