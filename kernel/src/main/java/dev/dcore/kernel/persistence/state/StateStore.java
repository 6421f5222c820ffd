package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.base.limits.MemoryBudget;
import dev.dcore.kernel.internal.storage.JournalRule;
import dev.dcore.kernel.persistence.state.DueKeys.Due;
import dev.dcore.kernel.persistence.state.RecentVersions.Replaced;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// An ordered, multi-version key-value store on top of a plain byte store, the *backend*.
///
/// Changes are applied in batches. Each batch carries the *position* of its log entry, which plays
/// the same role as a revision in etcd. It also carries a *horizon*, the oldest position that must
/// stay readable. The content depends only on the batches: the store reads no clock, and keys
/// expire by the logical time in the batches.
///
/// A batch first removes expired keys, then applies its changes, and finally discards the versions
/// that were replaced at or before its horizon. The amount of cleanup depends on the size of the
/// batch ([#BACKLOG_PER_BATCH]), and later batches finish the rest. An expired key therefore stays
/// visible until a batch removes it, and counts as deleted at that batch's position.
///
/// The keys under one chosen prefix can keep a longer history. It is stored in an undo log, the
/// *journal*, which has its own horizon; see [JournalRule].
///
/// The store's current position and its totals are saved in a special backend entry, the *progress
/// record*.
///
/// Confined to one thread. Snapshots may be read by another thread.
@Api
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public final class StateStore {
  /// The expiry time of a key that never expires.
  ///
  /// @hidden
  @Internal public static final long NEVER = Long.MAX_VALUE;

  /// The base limit on a batch's cleanup work. A batch removes at most this many expired keys, plus
  /// two for each change that it contains. The same limit applies to discarding old versions. A
  /// batch can thus clean up more than it adds, so any backlog shrinks. The base amount takes about
  /// a millisecond.
  static final int BACKLOG_PER_BATCH = 256;

  /// Maximum total size of the replaced versions that one batch keeps as history. A disk backend
  /// must copy each of these versions into memory, and one batch may delete more data than the heap
  /// can hold.
  ///
  /// The limit applies to stores with write-behind buffering ([#late]). A store that has a
  /// [JournalSummary] uses [MemoryBudget#HISTORY_PER_COMMAND_BYTES_MAX] instead.
  static final long REPLACED_BYTES_MAX = 16L << 20;

  private final OrderedBytes backend;

  /// Whether replaced versions, short-lived keys and the progress record are buffered until
  /// [#settle].
  private final boolean defersWrites;

  private final long replacedBytesLimit;
  private final RecentVersions recent = new RecentVersions();
  private final JournalSummary summary = new JournalSummary();
  private final Journal journal = new Journal(summary);
  private final ShortLivedKeys shortLived;
  private final Predicate<byte[]> mayBeBuffered;
  private final Runnable flushDeferred = this::settle;
  private final DueKeys expiries = new DueKeys(StateKeys.EXPIRY);
  private final DueKeys garbage = new DueKeys(StateKeys.GARBAGE);

  /// The progress record after the last batch. The backend's copy lags while writes are deferred.
  private StateMeta meta = StateMeta.NONE;

  private Consumer<ByteWrites> onWritten = _ -> {};

  /// Whether there are deferred writes that the backend does not have yet.
  private boolean hasDeferredWrites;

  /// The result of applying a batch.
  ///
  /// @param expired the number of keys that expired
  /// @param forgotten the number of replaced versions that were discarded
  /// @param found the version number that the batch's last change overwrote or deleted, or 0 if its
  ///   key did not exist
  public record Applied(long position, int expired, int forgotten, int found) {}

  /// Creates a store that writes every batch straight to the backend.
  ///
  /// @param backend the backend. The caller must close it after the store's last use
  public StateStore(OrderedBytes backend) {
    this(backend, false, ShortLivedKeys.NONE, Long.MAX_VALUE);
  }

  private StateStore(
      OrderedBytes backend, boolean defersWrites, int shortLivedFrom, long replacedBytesMax) {
    this.backend = backend;
    this.replacedBytesLimit = replacedBytesMax;
    this.shortLived = new ShortLivedKeys(defersWrites ? shortLivedFrom : ShortLivedKeys.NONE);
    this.mayBeBuffered = shortLived::mayCover;
    this.defersWrites = defersWrites;
    reload();
  }

  /// Creates a store with write-behind buffering. The store must be the backend's only user.
  ///
  /// Unless the backend is [OrderedBytes#durable], the store buffers replaced versions and the
  /// progress record. They are written only when an earlier position is read, a snapshot is taken,
  /// or [#settle] is called. This saves most of a batch's work.
  ///
  /// Short-lived keys, which are soon erased and seldom read, are buffered in the same way. Reading
  /// one of them also flushes the buffer.
  ///
  /// If a batch replaces more than 16 MiB of data, it keeps no history, and earlier positions
  /// become unreadable. The limit is 32 MiB if the store maintains a `JournalSummary`.
  ///
  /// @param shortLivedFrom the threshold for short-lived keys: a key is short-lived if its first
  ///   byte, unsigned, is at least this value
  /// @hidden
  @Internal
  public static StateStore late(OrderedBytes backend, int shortLivedFrom) {
    return new StateStore(backend, !backend.durable(), shortLivedFrom, REPLACED_BYTES_MAX);
  }

  /// Returns the backend key of the progress record, which holds the state's position.
  ///
  /// @hidden
  @Internal
  public static byte[] progressKey() {
    return StateKeys.META.clone();
  }

  /// Returns the position in a progress record.
  ///
  /// @param progress the backend's value for [#progressKey]
  /// @hidden
  @Internal
  public static long positionOf(byte[] progress) {
    return StateMeta.decode(progress).position();
  }

  /// Removes the progress record from `writes` and returns it. A caller that fills a backend in
  /// chunks calls this for each chunk, and writes the progress record last. That way, a partly
  /// filled backend never appears complete.
  ///
  /// @param taken what this method returned for the previous chunk, or null for the first chunk
  /// @return the progress record, or null if none has been seen yet
  /// @hidden
  @Internal
  public static @Nullable ByteWrites takeProgress(ByteWrites writes, @Nullable ByteWrites taken) {
    byte[] progress = writes.touches(StateKeys.META) ? writes.valueOf(StateKeys.META) : null;
    if (progress == null) {
      return taken;
    }
    writes.forget(StateKeys.META);
    ByteWrites last = new ByteWrites();
    last.put(StateKeys.META, progress);
    return last;
  }

  /// Sets a listener for backend writes.
  ///
  /// @param onWritten receives each batch's writes after they are applied to the backend
  /// @hidden
  @Internal
  public void watch(Consumer<ByteWrites> onWritten) {
    this.onWritten = onWritten;
  }

  /// Returns the position of the last batch, or 0 if there was none.
  public long position() {
    return meta.position();
  }

  /// Returns the logical time.
  public long nowNanos() {
    return meta.nowNanos();
  }

  /// Applies a batch.
  ///
  /// @throws Invariant.Violation if the batch's position is not greater than that of the last batch
  public Applied apply(StateBatch batch) {
    return apply(batch, new JournalRule(journalPrefix(), batch.horizon(), Long.MAX_VALUE, 0));
  }

  /// Like [#apply(StateBatch)], but `rule` controls the history of the journaled keys. The batch's
  /// horizon applies only to the other keys.
  ///
  /// @hidden
  @Internal
  public Applied apply(StateBatch batch, JournalRule rule) {
    return apply(batch, rule, summary.meta().hidden(), 0);
  }

  /// Like [#apply(StateBatch, JournalRule)], but also maintains a summary of the changes that the
  /// journal discards. Methods such as [StateView#lastChange] read the summary.
  ///
  /// @param hidden a key prefix to leave out of the summary. If it is empty, this call does not
  ///   start a summary
  /// @param compacted the position up to which the history was explicitly compacted. The summary is
  ///   discarded up to that position too
  /// @hidden
  @Internal
  public Applied apply(StateBatch batch, JournalRule rule, byte[] hidden, long compacted) {
    Invariant.check(batch.position() > meta.position(), "batch positions must increase");
    Invariant.check(
        rule.horizon() <= batch.position(), "the horizon must not exceed the batch's position");
    if (rule.prefix().length > 0) {
      Invariant.check(
          !shortLived.includes(rule.prefix()[0]), "journaled keys must not be short-lived");
      journal.start(rule.prefix(), meta.position());
      if (hidden.length > 0) {
        summary.start(hidden, journal.meta(), batch.position());
        summary.raiseFloor(compacted);
      }
    }
    Edit edit = new Edit(batch, rule);
    Applied applied = edit.run();
    StateMeta next = edit.meta();
    journal.commit();
    summary.commit(batch.position());
    recent.add(edit.replaced);
    hasDeferredWrites = defersWrites;
    if (!defersWrites) {
      addDeferredWrites(edit.writes, next);
    }
    write(edit.writes);
    meta = next;
    return applied;
  }

  /// Returns the prefix of the journaled keys, or an empty array if no batch has started a journal.
  ///
  /// @hidden
  @Internal
  public byte[] journalPrefix() {
    return journal.meta().prefix();
  }

  /// Returns [StateView#historyBytes] of the current state.
  ///
  /// @hidden
  @Internal
  public long historyBytes() {
    return journal.meta().bytes();
  }

  /// Returns whether the next batch would discard changes from the journal, given this size limit.
  ///
  /// @hidden
  @Internal
  public boolean journalExceeds(long bytesMax) {
    return journal.needsTrimming(bytesMax);
  }

  private void write(ByteWrites writes) {
    backend.write(writes);
    onWritten.accept(writes);
  }

  /// Writes all deferred data to the backend.
  ///
  /// @hidden
  @Internal
  public void settle() {
    if (hasDeferredWrites) {
      hasDeferredWrites = false;
      ByteWrites writes = new ByteWrites();
      addDeferredWrites(writes, meta);
      write(writes);
    }
  }

  private void addDeferredWrites(ByteWrites writes, StateMeta currentMeta) {
    recent.moveTo(writes, garbage);
    shortLived.moveTo(writes);
    journal.writeMeta(writes);
    summary.writeMeta(writes);
    writes.put(StateKeys.META, currentMeta.encode());
  }

  /// Returns a view of the current state, valid until the next batch. It need not be closed.
  public StateView latest() {
    return new StateView(
        backend, meta, journal.meta(), summary.meta(), mayBeBuffered, flushDeferred);
  }

  /// Returns a snapshot that later batches do not affect. The caller must close it.
  public StateView snapshot() {
    settle();
    return new StateView(
        backend.snapshot(), meta, journal.meta(), summary.meta(), _ -> false, () -> {});
  }

  /// Rereads the progress record after other code has filled the backend.
  ///
  /// @hidden
  @Internal
  public void reload() {
    recent.clear();
    shortLived.reload(backend);
    hasDeferredWrites = false;
    expiries.reload();
    garbage.reload();
    journal.load(backend);
    summary.load(backend);
    byte[] found = backend.get(StateKeys.META);
    meta = found == null ? StateMeta.NONE : StateMeta.decode(found);
  }

  /// Adds a new key without advancing the position. Use it only on a copy of the state that is
  /// being turned into a backup. The [#watch] listener is not notified.
  ///
  /// @hidden
  @Internal
  public void annotate(byte[] key, byte[] value) {
    Invariant.check(latest().get(key) == null, "the key already exists");
    settle();
    long position = meta.position();
    long length = meta.bytes() + key.length + value.length;
    meta = new StateMeta(position, meta.nowNanos(), meta.horizon(), meta.keys() + 1, length);
    ByteWrites writes = new ByteWrites();
    writes.put(StateKeys.current(key), StateRecord.encode(value, position, position, 1, NEVER));
    writes.put(StateKeys.META, meta.encode());
    backend.write(writes);
  }

  /// Replaces the whole content with entries from another store. They keep their positions and
  /// versions, and never expire. The [#watch] listener is not notified.
  ///
  /// @param position the position of the last batch that produced the entries
  /// @hidden
  @Internal
  public void replace(long position, long nowNanos, List<Entry> entries) {
    long length = 0;
    backend.clear();
    for (Entry entry : entries) {
      Invariant.check(entry.expiresAtNanos() == NEVER, "imported entries must not expire");
      length += entry.key().length + entry.value().length;
      ByteWrites writes = new ByteWrites();
      writes.put(
          StateKeys.current(entry.key()),
          StateRecord.encode(
              entry.value(), entry.position(), entry.createdPosition(), entry.version(), NEVER));
      backend.write(writes);
    }
    // The progress record goes last, so that an incomplete state never looks complete.
    ByteWrites progress = new ByteWrites();
    StateMeta newMeta = new StateMeta(position, nowNanos, position, entries.size(), length);
    progress.put(StateKeys.META, newMeta.encode());
    backend.write(progress);
    reload();
  }

  /// A journaled key that a batch changes.
  ///
  /// @param backendKey the backend key under which the key's current version is stored
  /// @param before the key's version before the batch. It is null if the key did not exist, or if
  ///   the batch replaces too much data to keep history
  private record JournaledChange(byte[] key, byte[] backendKey, byte @Nullable [] before) {}

  /// Turns one batch into writes to the backend.
  private final class Edit {
    private final StateBatch batch;
    private final JournalRule rule;
    private final long position;
    private final long nowNanos;
    private final long horizon;
    private final int backlogMax;
    private final long replacedBytesMax;
    private final ByteWrites writes = new ByteWrites();

    /// The superseded versions and tombstones that this batch adds to the history.
    private final List<Replaced> replaced = new ArrayList<>();

    private final List<JournaledChange> journaledChanges = new ArrayList<>();

    /// The total size of the replaced versions. If it exceeds `replacedBytesMax`, the batch retains
    /// no history, and the horizon advances to the batch's position.
    private long replacedBytes;

    private long readBytes;
    private long writtenBytes;
    private long keys;
    private long keyAndValueBytes;

    Edit(StateBatch batch, JournalRule rule) {
      this.rule = rule;
      this.batch = batch;
      this.position = batch.position();
      this.nowNanos = Math.max(meta.nowNanos(), batch.nowNanos());
      this.horizon = Math.max(meta.horizon(), batch.horizon());
      this.backlogMax = BACKLOG_PER_BATCH + 2 * batch.changes().size();
      this.replacedBytesMax =
          Math.max(
              replacedBytesLimit,
              summary.meta().exists() ? MemoryBudget.HISTORY_PER_COMMAND_BYTES_MAX : 0);
      this.keys = meta.keys();
      this.keyAndValueBytes = meta.bytes();
    }

    Applied run() {
      // Find the discardable versions before applying the changes. Any versions that this batch
      // replaces are newer, and so are discarded later.
      List<Due> discardable = garbage.due(backend, horizon, backlogMax);
      int expired = expire();
      int found = 0;
      for (Change change : batch.changes()) {
        found =
            switch (change) {
              case Change.Put(byte[] key, byte[] value, long expires) ->
                  put(key, value, expires, true);
              case Change.Delete(byte[] key) -> delete(key, true);
              case Change.Overwrite(byte[] key, byte[] value) -> put(key, value, NEVER, false);
              case Change.Erase(byte[] key) -> delete(key, false);
            };
      }
      int forgotten = discard(discardable) + (journal.meta().exists() ? writeJournal() : 0);
      return new Applied(position, expired, forgotten, found);
    }

    /// Appends this batch's changes to the journal, and then trims the journal.
    ///
    /// @return the number of journal records that were discarded
    private int writeJournal() {
      journal.advance(replacedBytes > replacedBytesMax ? position : rule.horizon());
      long added = 0;
      for (Replaced each : replaced) {
        added += each.bytes();
      }
      journal.addOtherBytes(added);
      for (JournaledChange each : journaledChanges) {
        byte[] after = writes.valueOf(each.backendKey);
        summary.onChanged(each.key, position);
        if (journal.hasPassed(position)) {
          summary.onDiscarded(writes, each.key, position, after == null);
        } else {
          added += journal.append(writes, position, each.key, each.before, after);
        }
      }
      int changes = replacedBytes > replacedBytesMax ? 0 : journaledChanges.size();
      return journal.trim(backend, writes, rule, position, added + writtenBytes, changes);
    }

    /// If the key is journaled, adds it to `journaledChanges`, together with its version from
    /// before this batch.
    ///
    /// @return whether the key is journaled. If not, the caller must retain the replaced version
    ///   itself
    private boolean trackIfJournaled(byte[] key, byte[] backendKey, byte @Nullable [] old) {
      if (!journal.meta().covers(key)) {
        return false;
      }
      if (!writes.touches(backendKey)) {
        journaledChanges.add(
            new JournaledChange(
                key, backendKey, countReplaced(old == null ? 0 : old.length) ? old : null));
      }
      return true;
    }

    /// Accounts for a replaced version.
    ///
    /// @return whether the batch is still within its limit, and so retains history
    private boolean countReplaced(int length) {
      boolean wasWithinLimit = replacedBytes <= replacedBytesMax;
      replacedBytes += length;
      if (wasWithinLimit && replacedBytes > replacedBytesMax) {
        // Keep the tombstones, which hide older versions that are not yet discarded.
        replaced.removeIf(each -> each.writtenAt() < position);
        journaledChanges.replaceAll(each -> new JournaledChange(each.key, each.backendKey, null));
      }
      return replacedBytes <= replacedBytesMax;
    }

    StateMeta meta() {
      long oldest = replacedBytes > replacedBytesMax ? position : horizon;
      return new StateMeta(position, nowNanos, oldest, keys, keyAndValueBytes);
    }

    private int expire() {
      List<Due> due = expiries.due(backend, nowNanos, backlogMax);
      for (Due entry : due) {
        var _ = delete(StateKeys.keyOfExpiry(entry.key()), true);
      }
      return due.size();
    }

    /// Discards old versions: first those in the backend, and then buffered ones, which are newer.
    private int discard(List<Due> due) {
      for (Due entry : due) {
        writes.remove(entry.key());
        writes.remove(StateKeys.historyOfGarbage(entry.key()));
        journal.addOtherBytes(-Replaced.bytes(entry.value()));
      }
      return due.size() + recent.discard(horizon, backlogMax - due.size(), journal);
    }

    /// Writes a new version of a key.
    ///
    /// @param history whether to retain the replaced version
    /// @return the key's previous version number, or 0 if it did not exist
    private int put(byte[] key, byte[] value, long expiresAtNanos, boolean history) {
      byte[] backendKey = StateKeys.current(key);
      byte[] old = readAndUncount(key, backendKey, history);
      boolean retainOldVersion = history && !trackIfJournaled(key, backendKey, old);
      int found = old == null ? 0 : StateRecord.version(old);
      long created = old == null ? position : StateRecord.createdPosition(old);
      if (old != null) {
        replace(key, old, retainOldVersion);
      } else {
        keys++;
        if (writes.touches(backendKey) || (retainOldVersion && shortLived.mayCover(backendKey))) {
          // If this batch deleted the key, no reader saw the deletion, so drop its tombstone.
          replaced.removeIf(each -> each.writtenAt() == position && Arrays.equals(each.key(), key));
        }
      }
      keyAndValueBytes += key.length + value.length;
      writtenBytes += key.length + value.length;
      byte[] record =
          StateRecord.encode(value, position, created, Entry.nextVersion(found), expiresAtNanos);
      if (!shortLived.put(backendKey, record, old == null && !writes.touches(backendKey))) {
        writes.put(backendKey, record);
      }
      if (expiresAtNanos != NEVER) {
        writes.put(StateKeys.expiry(expiresAtNanos, key), new byte[0]);
        expiries.added(expiresAtNanos);
      }
      return found;
    }

    /// Deletes a key if it exists.
    ///
    /// @return the key's previous version number, or 0 if it did not exist
    private int delete(byte[] key, boolean history) {
      byte[] backendKey = StateKeys.current(key);
      byte[] old = readAndUncount(key, backendKey, history);
      if (old == null) {
        return 0;
      }
      boolean retainOldVersion = history && !trackIfJournaled(key, backendKey, old);
      replace(key, old, retainOldVersion);
      keys--;
      if (!shortLived.remove(backendKey)) {
        writes.remove(backendKey);
      }
      if (retainOldVersion && position > horizon) {
        keep(position, key, StateRecord.tombstone(position));
      }
      return StateRecord.version(old);
    }

    /// Removes a superseded version from the expiry index, and retains it if it can still be read.
    private void replace(byte[] key, byte[] old, boolean retainOldVersion) {
      long expires = StateRecord.expiresAtNanos(old);
      if (expires != NEVER) {
        writes.remove(StateKeys.expiry(expires, key));
      }
      long writtenAt = StateRecord.position(old);
      if (retainOldVersion
          && position > horizon
          && writtenAt < position
          && countReplaced(old.length)) {
        keep(writtenAt, key, old);
      }
    }

    private void keep(long writtenAt, byte[] key, byte[] record) {
      replaced.add(new Replaced(position, writtenAt, key, record, journal.meta().exists()));
    }

    /// Reads the current version of a key that is about to be replaced or deleted, and subtracts
    /// its size from the store's total.
    ///
    /// Once a batch has read a lot of data, only the header of each further version is read, unless
    /// the version is needed as history. This bounds memory use when a batch replaces most of the
    /// state.
    ///
    /// @return the version, possibly with a truncated value, or null if the key does not exist
    private byte @Nullable [] readAndUncount(byte[] key, byte[] backendKey, boolean history) {
      byte[] old = shortLived.get(backendKey);
      int unread = 0;
      if (old == null && !shortLived.beyondBackend(backendKey)) {
        if (writes.touches(backendKey)) {
          old = writes.valueOf(backendKey);
        } else if (history ? replacedBytes > replacedBytesMax : readBytes > REPLACED_BYTES_MAX) {
          old = backend.head(backendKey, StateRecord.headBytes(0));
          unread = old == null ? 0 : backend.length(backendKey) - old.length;
        } else {
          old = backend.get(backendKey);
        }
      }
      if (old != null) {
        readBytes += old.length;
        keyAndValueBytes -= key.length + StateRecord.valueBytes(old) + unread;
      }
      return old;
    }
  }
}
