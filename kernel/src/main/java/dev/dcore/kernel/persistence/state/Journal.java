package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.storage.JournalRule;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Writes and trims the *journal*, the long-term history that a [StateStore] keeps for the keys
/// with a given prefix. The journal is an undo log in the storage backend. Whenever a batch of
/// writes changes a key, the journal gets a record with the batch's log position and the key's
/// previous version. [StateKeys] defines the layout, and [PastVersions] and [PastChanges] read the
/// journal.
///
/// Invariant: the journal has every change after its *horizon*, a position that never decreases.
///
/// Records are appended at one end and removed at the other, which is cheap in a tree. The records
/// in between do not change, so an incremental checkpoint need not write them again.
///
/// The versions of a key form a chain. Each version stores the position at which it was written,
/// and the record at that position holds the version before it. An index by key provides entry
/// points into the chain. An index entry costs a random insertion, so only deletions and every
/// [#STRIDE]th put get one. A read then follows fewer than [#STRIDE] links.
final class Journal {
  /// The kinds of records. All but a plain put also have an entry in the index by key.
  static final byte PUT = 0;

  static final byte INDEXED_PUT = 1;
  static final byte DELETE = 2;

  /// One put in this many gets an index entry. A larger value makes puts cheaper, and reads of old
  /// versions slower.
  static final int STRIDE = 16;

  /// Estimated heap overhead per backend entry, in bytes: two array headers, and a slot in a
  /// half-full leaf. It is used even where a [PackedLeaf] needs less, because all replicas must
  /// compute the same size.
  private static final int ENTRY_OVERHEAD_BYTES = 96;

  /// The number of bytes that even the smallest batch may trim from the journal. That is only a few
  /// dozen records, so the batch stays fast.
  ///
  /// This constant is also the *slack*: an oversized journal is trimmed to this many bytes below
  /// its limit, so that the next few batches need not trim.
  private static final long CLEANUP_BYTES = 4 << 10;

  /// The slack is at most `limit / SLACK_DIVISOR`. This matters only for small limits.
  private static final int SLACK_DIVISOR = 16;

  /// The journal is guaranteed `limit / RESERVE_DIVISOR` bytes. Old versions of non-journaled keys
  /// share the same limit, so without this reserve a busy queue could evict all the history that
  /// watchers need.
  private static final int RESERVE_DIVISOR = 4;

  /// One batch may trim at most this many records, plus two for each change in the batch. Trimming
  /// this many takes a few milliseconds, and frees enough space for the largest value.
  private static final int CLEANUP_RECORDS_MAX = 16_384;

  private static final byte[] NO_VERSION = {};
  private static final byte[][] KINDS = {{PUT}, {INDEXED_PUT}, {DELETE}};

  private final JournalSummary summary;
  private JournalMeta meta = JournalMeta.NONE;

  /// The journal has every change after this position. It never decreases.
  private long horizon;

  /// The estimated memory of all history, including `otherBytes`.
  private long bytes;

  /// How much of `bytes` is used by old versions of keys that are not journaled.
  private long otherBytes;

  /// No record has a lower position than this. It is `Long.MAX_VALUE` if the journal is known to be
  /// empty.
  private long oldest;

  /// Creates a journal.
  ///
  /// @param summary the summary to notify of each record that is removed
  Journal(JournalSummary summary) {
    this.summary = summary;
  }

  void load(OrderedView backend) {
    byte[] found = backend.get(StateKeys.JOURNAL_META);
    meta = found == null ? JournalMeta.NONE : JournalMeta.decode(found);
    horizon = meta.horizon();
    bytes = meta.bytes();
    otherBytes = meta.otherBytes();
    oldest = 0;
  }

  /// Returns the journal's range and size as of the last [#commit].
  JournalMeta meta() {
    return meta;
  }

  /// Starts to journal the changes after position `since`, for the keys with this prefix. Does
  /// nothing if the journal has already been started.
  void start(byte[] prefix, long since) {
    if (!meta.exists()) {
      meta = new JournalMeta(prefix, since, 0, 0, 0);
    }
    Invariant.check(Arrays.equals(prefix, meta.prefix()), "the journal's prefix must not change");
  }

  /// Raises the horizon to this position. Later batches remove the records up to it.
  void advance(long position) {
    horizon = Math.max(horizon, position);
  }

  /// Returns whether the horizon has reached this position.
  boolean hasPassed(long position) {
    return position <= horizon;
  }

  /// Whether the next batch would remove records, given this size limit.
  boolean needsTrimming(long bytesMax) {
    return meta.exists()
        && (oldest <= horizon || (oldest != Long.MAX_VALUE && bytes > limit(bytesMax)));
  }

  private long limit(long bytesMax) {
    return Math.max(bytesMax, otherBytes + bytesMax / RESERVE_DIVISOR);
  }

  /// Returns the size that is counted for an entry of the backend.
  static int size(int keyBytes, int valueBytes) {
    return ENTRY_OVERHEAD_BYTES + keyBytes + valueBytes;
  }

  /// Adjusts the size of the old versions of non-journaled keys, which share the journal's size
  /// limit. The argument is negative when such versions are discarded.
  void addOtherBytes(long addedBytes) {
    bytes += addedBytes;
    otherBytes += addedBytes;
  }

  /// Records the change of a key.
  ///
  /// @param before the key's [StateRecord] before the batch, or null if the key did not exist
  /// @param after the key's record after the batch, or null if the key was deleted
  /// @return the number of bytes that were added
  long append(
      ByteWrites writes,
      long position,
      byte[] key,
      byte @Nullable [] before,
      byte @Nullable [] after) {
    byte kind = kind(before, after);
    byte[] recordKey = StateKeys.journal(position, kind, key);
    byte[] record = before == null ? NO_VERSION : before;
    writes.put(recordKey, record);
    long added = size(recordKey.length, record.length);
    if (kind != PUT) {
      byte[] indexed = StateKeys.version(StateKeys.JOURNAL_INDEX, key, position);
      writes.put(indexed, KINDS[kind]);
      added += size(indexed.length, 1);
    }
    oldest = Math.min(oldest, position);
    bytes += added;
    return added;
  }

  /// Returns the kind of record for a change. A put is indexed if the key's version number crosses
  /// a multiple of [#STRIDE]. It is also indexed if the number fails to increase, because the key
  /// was recreated or the number has saturated.
  private static byte kind(byte @Nullable [] before, byte @Nullable [] after) {
    if (after == null) {
      return DELETE;
    }
    if (before == null) {
      return PUT;
    }
    int from = StateRecord.version(before);
    int to = StateRecord.version(after);
    return to > from && to / STRIDE == from / STRIDE ? PUT : INDEXED_PUT;
  }

  /// Removes the records up to the horizon. If the journal exceeds its size limit, removes further
  /// old records and raises the horizon accordingly.
  ///
  /// @param backend the state before the current batch
  /// @param position the batch's log position
  /// @param batchBytes the number of bytes that the batch adds; twice as many may be trimmed
  /// @param changes the number of changes in the batch
  /// @return the number of records that were removed
  int trim(
      OrderedView backend,
      ByteWrites writes,
      JournalRule rule,
      long position,
      long batchBytes,
      int changes) {
    if (!needsTrimming(rule.bytesMax())) {
      return 0;
    }
    long limit = limit(rule.bytesMax());
    long target = bytes > limit ? limit - slack(rule) : bytes;
    long stopAtBytes = bytes - CLEANUP_BYTES - 2 * batchBytes - rule.cleanupBytes();
    int removed = 0;
    // Start at the oldest record, so that a disk backend need not skip the tombstones of removed
    // records.
    byte[] from = StateKeys.from(StateKeys.JOURNAL, oldest);
    byte[] to = StateKeys.after(StateKeys.JOURNAL, Long.MAX_VALUE);
    oldest = changes > 0 ? position : Long.MAX_VALUE;
    try (OrderedView.Cursor cursor = backend.cursor(from, to, OrderedView.Order.ASCENDING)) {
      while (cursor.next()) {
        byte[] recordKey = cursor.key();
        long recordPosition = StateKeys.positionOrTime(recordKey);
        boolean due = recordPosition <= horizon || bytes > target;
        if (!due || bytes <= stopAtBytes || removed == CLEANUP_RECORDS_MAX + 2 * changes) {
          oldest = recordPosition;
          break;
        }
        remove(writes, recordKey, cursor.length());
        advance(recordPosition);
        removed++;
      }
    }
    return removed;
  }

  private static long slack(JournalRule rule) {
    return Math.min(CLEANUP_BYTES, rule.bytesMax() / SLACK_DIVISOR);
  }

  private void remove(ByteWrites writes, byte[] recordKey, int recordBytes) {
    writes.remove(recordKey);
    bytes -= size(recordKey.length, recordBytes);
    byte kind = StateKeys.kindOfJournal(recordKey);
    byte[] key = StateKeys.keyOfJournal(recordKey);
    summary.onDiscarded(writes, key, StateKeys.positionOrTime(recordKey), kind == DELETE);
    if (kind != PUT) {
      byte[] indexed =
          StateKeys.version(StateKeys.JOURNAL_INDEX, key, StateKeys.positionOrTime(recordKey));
      writes.remove(indexed);
      bytes -= size(indexed.length, 1);
    }
  }

  /// Ends a batch by copying the current horizon and sizes into the metadata.
  void commit() {
    if (meta.exists()) {
      meta = new JournalMeta(meta.prefix(), meta.since(), horizon, bytes, otherBytes);
    }
  }

  void writeMeta(ByteWrites writes) {
    if (meta.exists()) {
      writes.put(StateKeys.JOURNAL_META, meta.encode());
    }
  }
}
