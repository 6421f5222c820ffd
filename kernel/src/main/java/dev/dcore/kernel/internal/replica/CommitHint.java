package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.storage.SharedDisk;
import dev.dcore.kernel.internal.storage.checkpoint.ChunkFormat;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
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
/// Invariant: a hint is used only if the log has an entry with its index and term. The file is
/// never synced, since a stale, lost or damaged hint only makes the replica wait for a leader.
final class CommitHint {
  private static final String FILE = "committed";
  private static final int CHECKSUM_OFFSET = 16;
  private static final int BYTES = CHECKSUM_OFFSET + Integer.BYTES;
  private static final long NEVER = Long.MAX_VALUE;

  /// The minimum time between writes, so that a busy replica does not write a hint for every entry.
  private static final long PAUSE_NANOS = 100_000_000L;

  private final Disk disk;
  private LongConsumer onLoaded = _ -> {};
  private ByteBuffer loaded = ByteBuffer.allocate(0);
  private long group;
  private long index;
  private long term;
  private boolean dirty;
  private boolean writing;
  private long pausedUntilNanos = Long.MIN_VALUE;

  CommitHint(SharedDisk disk) {
    this.disk = disk.of(this::onDisk);
  }

  /// Reads the hint from disk.
  ///
  /// @param callback a function that is called with the current time when the read has completed or
  ///   failed
  void load(LongConsumer callback) {
    onLoaded = callback;
    disk.read(0, FILE, BYTES);
  }

  /// Returns the last index that was applied before the restart, or 0 if the hint is unusable.
  ///
  /// @param log the recovered entries, with consecutive indexes
  long indexIn(List<Entry> log, long groupNumber) {
    if (log.isEmpty()
        || loaded.limit() != BYTES
        || loaded.getInt(CHECKSUM_OFFSET) != checksum(groupNumber, loaded)) {
      return 0;
    }
    long offset = loaded.getLong(0) - log.getFirst().index();
    boolean inLog = offset >= 0 && offset < log.size();
    return inLog && log.get((int) offset).term() == loaded.getLong(Long.BYTES)
        ? loaded.getLong(0)
        : 0;
  }

  void onApplied(long groupNumber, Entry entry) {
    group = groupNumber;
    index = entry.index();
    term = entry.term();
    dirty = true;
  }

  long deadlineNanos() {
    return dirty && !writing ? pausedUntilNanos : NEVER;
  }

  void writeIfDue(long nowNanos) {
    if (nowNanos >= deadlineNanos()) {
      dirty = false;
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
      loaded = ByteBuffer.wrap(bytes);
    }
    onLoaded.accept(nowNanos);
  }

  private static int checksum(long group, ByteBuffer hint) {
    return ChunkFormat.checksum(group, 0, hint.slice(0, CHECKSUM_OFFSET));
  }
}
