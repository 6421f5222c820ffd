package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.store.mvcc.KeySpace;
import dev.dcore.kernel.internal.store.mvcc.KvRetention;
import dev.dcore.kernel.internal.store.mvcc.MergedWalk;
import dev.dcore.kernel.persistence.state.Change;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView;
import dev.dcore.kernel.persistence.state.StateStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Gives one state machine command read and write access to the state. The command sees its own
/// writes. They are buffered here, and later stored atomically together with the command's result.
@Api
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public final class StateWriter implements StateReader {
  private final StateHistory base;
  private final long position;
  private final long nowNanos;
  private final int version;

  /// The writes in execution order. Their keys include the state machine's prefix.
  private final List<Change> changes = new ArrayList<>();

  /// The last write of each key, which reads see in place of the stored entry.
  private final TreeMap<byte[], Entry> written = new TreeMap<>(Arrays::compareUnsigned);

  /// The position up to which this command compacts the history, or 0.
  private long horizon;

  private boolean journals;
  private @Nullable KvRetention retention;

  /// A cache of the last read, because a command often reads a key before it writes it.
  private byte @Nullable [] readKey;

  private @Nullable Entry readEntry;
  private int readBytes;

  /// @hidden
  @Internal
  public StateWriter(StateHistory base, long position, long nowNanos, int version) {
    this.base = base;
    this.position = position;
    this.nowNanos = nowNanos;
    this.version = version;
  }

  /// Returns the state machine version that all voters support. Every replica sees the same version
  /// for this command, so the command's behaviour may depend on it.
  public int version() {
    return version;
  }

  /// Returns the log position of this command.
  @Override
  public long position() {
    return position;
  }

  /// Returns the logical time of this command.
  @Override
  public long nowNanos() {
    return nowNanos;
  }

  /// Returns the log position at which the store resumed after its last restore from a backup, or 0
  /// if it was never restored.
  @Override
  public long era() {
    return base.era();
  }

  @Override
  public long eraNanos() {
    return base.eraNanos();
  }

  /// Returns the size of the state before this command.
  @Override
  public long heldBytes() {
    return base.heldBytes();
  }

  @Override
  public @Nullable Entry entry(byte[] key) {
    return head(key, Integer.MAX_VALUE);
  }

  /// Like [#entry], but the value may be truncated to `valueBytes`.
  ///
  /// @hidden
  @Internal
  public @Nullable Entry head(byte[] key, int valueBytes) {
    Entry changed = written.get(key);
    if (changed != null) {
      return changed.tombstone() ? null : changed;
    }
    if (valueBytes > readBytes || !Arrays.equals(readKey, key)) {
      readEntry = base.head(key, valueBytes);
      readKey = key;
      readBytes = valueBytes;
    }
    return readEntry;
  }

  @Override
  public List<Entry> list(KeyRange range, int limit, OrderedView.Order order) {
    return list(range, limit, order, Integer.MAX_VALUE);
  }

  /// Like [#list(KeyRange, int, OrderedView.Order)], but values may be truncated, so that listing a
  /// large range does not copy the whole state.
  ///
  /// @param valueBytesMax how many leading bytes of each value the caller needs
  ///
  /// @hidden
  @Internal
  public List<Entry> list(KeyRange range, int limit, OrderedView.Order order, int valueBytesMax) {
    List<Entry> entries = new ArrayList<>();
    if (limit > 0) {
      walk(range, order, valueBytesMax, entry -> entries.add(entry) && entries.size() < limit);
    }
    return entries;
  }

  /// Like [StateHistory#walk], but includes this command's writes, whose values are never
  /// truncated.
  ///
  /// @hidden
  @Internal
  public void walk(
      KeyRange range, OrderedView.Order order, int valueBytesMax, Predicate<Entry> visitor) {
    NavigableMap<byte[], Entry> overlay = writtenIn(range);
    if (overlay.isEmpty()) {
      base.walk(range, order, valueBytesMax, visitor);
    } else {
      var inOrder = order == OrderedView.Order.ASCENDING ? overlay : overlay.descendingMap();
      MergedWalk merged = new MergedWalk(inOrder, visitor);
      base.walk(range, order, valueBytesMax, merged::onBase);
      merged.onEnd();
    }
  }

  /// Writes a key. The replaced version is retained until it is compacted; see
  /// [StateHistory#horizon].
  ///
  /// @return the new entry
  public Entry put(byte[] key, byte[] value) {
    changes.add(new Change.Put(base.space().in(key), value, StateStore.NEVER));
    return write(key, value);
  }

  /// Deletes a key.
  ///
  /// @return whether the key existed
  public boolean delete(byte[] key) {
    return remove(key, new Change.Delete(base.space().in(key)));
  }

  /// Like [#put], but retains no history and costs a third as much. Use it for keys that are never
  /// read at an earlier position. For any one key, use either `put` and `delete` or `overwrite` and
  /// `erase`, never both pairs.
  public Entry overwrite(byte[] key, byte[] value) {
    changes.add(new Change.Overwrite(base.space().in(key), value));
    return write(key, value);
  }

  /// Like [#delete], but for keys that are written with [#overwrite].
  public boolean erase(byte[] key) {
    return remove(key, new Change.Erase(base.space().in(key)));
  }

  /// Allows the store to discard versions that were replaced up to this position.
  public void forget(long upTo) {
    Invariant.check(
        upTo >= 0 && upTo <= position, "upTo must be between 0 and the command's position");
    horizon = Math.max(horizon, upTo);
  }

  /// Makes the key-value store record its *journal*, the long-term history of user keys, from this
  /// command on. [#discard] does not undo this call. It has no effect if the journal is already
  /// enabled, or on a nested writer returned by [#of].
  ///
  /// @hidden
  @Internal
  public void journal() {
    journals = true;
  }

  /// @hidden
  @Internal
  public boolean journals() {
    return journals;
  }

  /// Sets the journal's retention limits.
  ///
  /// @hidden
  @Internal
  public void retain(KvRetention limits) {
    retention = limits;
  }

  /// @hidden
  @Internal
  public @Nullable KvRetention retention() {
    return retention;
  }

  /// Returns a nested writer for one of the `NamedMachines`. That writer sees only the keys in
  /// `keySpace`.
  ///
  /// @hidden
  @Internal
  public StateWriter of(KeySpace keySpace, int machineVersion) {
    return new StateWriter(base.of(keySpace), position, nowNanos, machineVersion);
  }

  /// Merges the writes of a named state machine's nested writer into this one. That machine's calls
  /// to [#forget] are ignored, because they would also compact the other state machines' keys.
  ///
  /// @hidden
  @Internal
  public void add(KeySpace keySpace, StateWriter machineState) {
    changes.addAll(machineState.changes);
    for (Entry entry : machineState.written.values()) {
      Entry prefixed = keySpace.in(entry);
      written.put(prefixed.key(), prefixed);
    }
  }

  /// Rolls back all writes of this command.
  public void discard() {
    changes.clear();
    written.clear();
    horizon = 0;
  }

  /// Returns the state without this command's writes.
  ///
  /// @hidden
  @Internal
  public StateHistory before() {
    return base;
  }

  /// @hidden
  @Internal
  public List<Change> changes() {
    return changes;
  }

  /// Returns whether this command has written or deleted a key of the range.
  ///
  /// @hidden
  @Internal
  public boolean hasWritten(KeyRange range) {
    return !writtenIn(range).isEmpty();
  }

  /// @hidden
  @Internal
  public long horizon() {
    return horizon;
  }

  /// Returns the entry of each key that this command wrote, in key order. A deleted key has a
  /// tombstone.
  public List<Entry> written() {
    return written.size() == 1
        ? List.of(written.firstEntry().getValue())
        : List.copyOf(written.values());
  }

  private Entry write(byte[] key, byte[] value) {
    Entry old = head(key, 0);
    long created = old == null ? position : old.createdPosition();
    int version = Entry.nextVersion(old == null ? 0 : old.version());
    Entry updated = new Entry(key, value, position, created, version, StateStore.NEVER);
    written.put(key, updated);
    return updated;
  }

  private boolean remove(byte[] key, Change change) {
    if (head(key, 0) == null) {
      return false;
    }
    changes.add(change);
    written.put(key, new Entry(key, new byte[0], position, position, 0, StateStore.NEVER));
    return true;
  }

  private NavigableMap<byte[], Entry> writtenIn(KeyRange range) {
    byte[] to = range.to();
    if (to == null) {
      return written.tailMap(range.from(), true);
    }
    boolean empty = Arrays.compareUnsigned(range.from(), to) >= 0;
    return written.subMap(range.from(), true, empty ? range.from() : to, false);
  }
}
