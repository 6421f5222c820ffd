package dev.dcore.kernel.internal.store.mvcc;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.storage.JournalRule;
import dev.dcore.kernel.internal.store.etcd.EtcdKeys;
import dev.dcore.kernel.persistence.state.Change;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.persistence.state.StateView;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// Compacts the journal automatically. The journal holds the history of the users' keys, and this
/// class decides how much of it to discard as each log entry is applied. The *horizon* is the
/// position up to which the history has been discarded.
///
/// The decision depends only on the log: on the entries' logical time, and on the limits set by the
/// last [KvRetention] command. All replicas therefore have the same horizon, whatever their own
/// memory and settings.
///
/// The history has a time limit and a size limit. The default size limit is called the history's
/// *share*. It is a fraction of the store's capacity ([#CAPACITY_PART]), but at least `shareMin`.
///
/// To enforce the time limit, the class periodically records a *mark*: a log position with its
/// logical time. Once a mark is older than the time limit, the history up to its position has aged
/// out. The limits, that position (`aged`) and the marks are stored in one record:
///
/// ```text
/// offset  0             25     33
///         +-------------+------+---------------------------------
///         | KvRetention | aged | position:8, time:8 of marks       oldest first; big endian
///         +-------------+------+---------------------------------
/// ```
public final class JournalRetention {
  /// The prefix of the journaled keys.
  static final byte[] PREFIX = KeySpace.MACHINE.in(new byte[] {KvLayout.DATA});

  public static final KeyRange KEYS = KeyRange.ofPrefix(PREFIX);

  /// The prefix of the reserved `dcore/` keys. The summary omits them, because it is used only for
  /// etcd's API, in which they are invisible.
  private static final byte[] HIDDEN = Bytes.joined(PREFIX, EtcdKeys.reservedPrefix());

  /// The history's share is the store's capacity divided by this.
  public static final int CAPACITY_PART = 4;

  /// Applying a log entry discards some excess history, so the cleanup stalls when nobody writes.
  /// After this long without an entry, the leader proposes a [KvRetention] to continue it.
  private static final long IDLE_NANOS = 1_000_000_000L;

  /// The number of marks taken during one retention period. Changes may outlive the time limit by
  /// one interval between marks.
  private static final int MARKS = 16;

  /// The extra bytes of history that one [KvRetention] command may discard: a few thousand small
  /// records, which takes a few milliseconds.
  private static final long CLEANUP_BYTES = 512 << 10;

  /// A history smaller than `shareMin / NEGLIGIBLE_DIVISOR` is not worth a cleanup command.
  private static final int NEGLIGIBLE_DIVISOR = 32;

  private static final byte[] KEY = KeySpace.RETENTION.in(new byte[] {'j'});

  private record Mark(long position, long nanos) {}

  private final StateStore store;
  private final long positionsMin;
  private final long shareMin;

  /// The marks that have not aged out yet, oldest first.
  private final Deque<Mark> marks = new ArrayDeque<>();

  /// The limits in force.
  private KvRetention current = KvRetention.INITIAL;

  /// The history up to this position is older than the time limit.
  private long agedOut;

  /// The position of the last [KvRetention] that this process has applied.
  private long limitsPosition;

  /// Creates the retention policy for a store's journal.
  ///
  /// @param positionsMin the number of positions to retain regardless of their age, as long as the
  ///   history is no larger than `shareMin`
  /// @param shareMin the lower bound of the history's default size limit, in bytes
  public JournalRetention(StateStore store, long positionsMin, long shareMin) {
    this.store = store;
    this.positionsMin = positionsMin;
    this.shareMin = shareMin;
  }

  /// Returns the prefix of the keys that the journal's summary omits. It must not be modified.
  public static byte[] hiddenPrefix() {
    return HIDDEN;
  }

  public void load() {
    marks.clear();
    current = KvRetention.INITIAL;
    agedOut = 0;
    Entry found = store.latest().get(KEY);
    if (found != null) {
      current = KvRetention.decode(found.value());
      ByteBuffer in = ByteBuffer.wrap(found.value()).position(KvRetention.BYTES);
      agedOut = in.getLong();
      while (in.hasRemaining()) {
        marks.add(new Mark(in.getLong(), in.getLong()));
      }
    }
  }

  /// Adopts the limits of the command at this position.
  public void set(long position, KvRetention limits) {
    current = limits;
    limitsPosition = position;
  }

  /// Updates the marks for the log entry that is about to be written.
  ///
  /// @return the update of this class's stored record, which must be written with the entry, or
  ///   null if none is needed
  public @Nullable Change advance(long position, long nowNanos) {
    long nanos = current.nanos();
    boolean changed = limitsPosition == position;
    if (position > positionsMin || store.historyBytes() > shareMin) {
      if (nowNanos - store.nowNanos() >= nanos) {
        marks.clear();
        agedOut = store.position();
      }
      while (!marks.isEmpty() && nowNanos - marks.getFirst().nanos() >= nanos) {
        agedOut = marks.removeFirst().position();
        changed = true;
      }
      if (marks.isEmpty() || nowNanos - marks.getLast().nanos() > nanos / MARKS) {
        marks.add(new Mark(position, nowNanos));
        changed = true;
      }
    }
    return changed ? new Change.Overwrite(KEY, encode()) : null;
  }

  private byte[] encode() {
    ByteBuffer record =
        ByteBuffer.allocate(KvRetention.BYTES + (1 + 2 * marks.size()) * Long.BYTES);
    record.put(current.encode()).putLong(agedOut);
    marks.forEach(mark -> record.putLong(mark.position()).putLong(mark.nanos()));
    return record.array();
  }

  /// Returns the rule that tells the journal how much history to discard when it writes the next
  /// entry.
  ///
  /// @param compacted the position up to which the entry itself compacts the history
  public JournalRule rule(long position, long compacted) {
    long expired =
        store.historyBytes() > shareMin ? agedOut : Math.min(agedOut, position - positionsMin);
    long horizon = Math.max(compacted, expired);
    return new JournalRule(
        PREFIX, horizon, bytesMax(current), limitsPosition == position ? CLEANUP_BYTES : 0);
  }

  /// Returns the effective size limit of the history. Beyond its share, the history may use only
  /// capacity that the keys leave free.
  private long bytesMax(KvRetention limits) {
    long share = Math.max(shareMin, limits.capacity() / CAPACITY_PART);
    long wanted = limits.bytes();
    if (wanted <= share) {
      return wanted == 0 ? share : wanted;
    }
    long free = limits.capacity() - StateSize.heldBytes(store.latest());
    return share + Math.clamp(free, 0, wanted - share);
  }

  /// Returns the command that the leader should propose now to change the limits or to continue the
  /// cleanup. Returns null if none is needed.
  ///
  /// @param wanted the limits configured on the leader, with the smallest capacity that any replica
  ///   has reported
  /// @param allKnown whether every replica has reported its capacity. If not, the capacity may be
  ///   lowered but not raised
  /// @param idleNanos the time since the last entry
  public @Nullable KvRetention due(KvRetention wanted, boolean allKnown, long idleNanos) {
    long capacity = allKnown ? wanted.capacity() : Math.min(wanted.capacity(), current.capacity());
    KvRetention next = new KvRetention(wanted.nanos(), wanted.bytes(), capacity);
    StateView state = store.latest();
    long bytesMax = bytesMax(current);
    long positions = state.position() - state.horizon(KEYS);
    // A change of limits is not worth a log entry while the history is far below them.
    boolean nearLimit =
        state.historyBytes() > Math.min(bytesMax, bytesMax(next)) / 2
            || (next.nanos() != current.nanos()
                && (positions > positionsMin / 2 || state.historyBytes() > shareMin / 2));
    if (nearLimit && !next.equals(current)) {
      return next;
    }
    if (state.historyBytes() < shareMin / NEGLIGIBLE_DIVISOR) {
      return null;
    }
    // Propose a cleanup only if clients are not writing, because their entries clean up too. Allow
    // some slack above positionsMin: a cleanup adds a position itself, and would otherwise trigger
    // the next cleanup.
    boolean noClientWrites = limitsPosition == state.position() || idleNanos >= IDLE_NANOS;
    boolean expired =
        idleNanos >= current.nanos()
            && (positions > positionsMin + positionsMin / MARKS || state.historyBytes() > shareMin);
    return expired || (noClientWrites && store.journalExceeds(bytesMax)) ? next : null;
  }
}
