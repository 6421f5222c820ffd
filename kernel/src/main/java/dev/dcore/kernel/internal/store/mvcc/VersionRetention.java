package dev.dcore.kernel.internal.store.mvcc;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.persistence.state.Change;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.StateView;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;

/// Decides when old versions of keys may be discarded. It covers all keys except the user keys of
/// the key-value store, which [JournalRetention] handles. The *horizon* is the log position up to
/// which old versions are discarded. It depends only on the log, so all replicas agree on it.
///
/// Normally the last `positionsMax` positions are retained. Large commands advance the horizon
/// sooner, to bound memory use:
///
/// - Each command has a free allowance of `bytesMax / positionsMax` bytes, so small commands need
///   no bookkeeping. Bytes above the allowance are added to `bytesSinceMark`.
/// - When that counter reaches `bytesMax / MARKS`, it is reset, and the current position is saved
///   as a *mark*.
/// - When there are more than [#MARKS] marks, the oldest is removed and becomes the horizon.
///
/// At most about `2 * bytesMax` bytes are therefore retained: `bytesMax` within the allowances, and
/// `bytesMax` above them. The counter and the marks are stored in one record:
///
/// ```text
/// offset  0                8
///         +----------------+---------------------
///         | bytesSinceMark | position:8 of marks     oldest first; big endian
///         +----------------+---------------------
/// ```
public final class VersionRetention {
  private static final int MARKS = 8;

  /// The horizon advances in steps of `positionsMax / STEPS` positions, so up to one extra step of
  /// history is retained. Like the limits, this must be the same on all replicas.
  private static final int STEPS = 128;

  private static final byte[] KEY = KeySpace.RETENTION.in(new byte[0]);

  private final long positionsMax;
  private final long bytesMax;
  private final long step;

  /// The log positions of the marks, oldest first. There are at most [#MARKS].
  private final Deque<Long> marks = new ArrayDeque<>();

  private long bytesSinceMark;

  /// The position of the last mark that was dropped since [#load], or 0.
  private long horizon;

  /// Creates a retention policy with these limits.
  ///
  /// @param positionsMax the number of log positions to retain
  /// @param bytesMax the limit on the total bytes by which commands exceed their allowance
  public VersionRetention(long positionsMax, long bytesMax) {
    this.positionsMax = positionsMax;
    this.bytesMax = bytesMax;
    this.step = Math.max(1, positionsMax / STEPS);
  }

  public void load(StateView state) {
    marks.clear();
    bytesSinceMark = 0;
    horizon = 0;
    Entry found = state.get(KEY);
    if (found != null) {
      ByteBuffer in = ByteBuffer.wrap(found.value());
      bytesSinceMark = in.getLong();
      while (in.hasRemaining()) {
        marks.add(in.getLong());
      }
      Invariant.check(marks.size() <= MARKS, "the stored record has too many marks");
    }
  }

  /// Returns the position up to which versions may be discarded once this position is applied. It
  /// advances in steps, so that most batches need not look for such versions.
  public long horizon(long position) {
    long oldestRetained = Math.max(0, position - positionsMax);
    return Math.max(horizon, oldestRetained - oldestRetained % step);
  }

  /// Returns whether a command exceeds its allowance, and so must be passed to `count`.
  public boolean exceedsAllowance(int commandBytes) {
    return excess(commandBytes) > 0;
  }

  /// Adds the excess bytes of an applied command to the sum.
  ///
  /// @return the update of the stored record, which the caller must write together with the command
  public Change count(long position, int commandBytes) {
    bytesSinceMark += excess(commandBytes);
    if (bytesSinceMark >= bytesMax / MARKS) {
      bytesSinceMark = 0;
      marks.add(position);
    }
    if (marks.size() > MARKS) {
      horizon = marks.remove();
    }
    ByteBuffer record = ByteBuffer.allocate((1 + marks.size()) * Long.BYTES);
    record.putLong(bytesSinceMark);
    marks.forEach(record::putLong);
    return new Change.Overwrite(KEY, record.array());
  }

  private long excess(int commandBytes) {
    return commandBytes - bytesMax / Math.max(1, positionsMax);
  }
}
