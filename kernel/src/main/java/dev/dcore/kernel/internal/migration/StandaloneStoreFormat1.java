package dev.dcore.kernel.internal.migration;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Slice;
import dev.dcore.kernel.internal.storage.log.Log;
import dev.dcore.kernel.internal.store.mvcc.KeySpace;
import dev.dcore.kernel.internal.store.mvcc.KvLayout;
import dev.dcore.kernel.internal.store.mvcc.LeaseKind;
import dev.dcore.kernel.internal.store.mvcc.SystemRecords;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.log.LogRecord;
import dev.dcore.kernel.persistence.state.Change;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.persistence.state.StateBatch;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.store.Lease;
import dev.dcore.kernel.transport.MessageTable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts the standalone (unreplicated) store of release 0.1, which was not yet a Raft group with
/// one member. Its checkpoints and backups hold the users' keys without a prefix, and a key carries
/// its own expiry time. Its commands are a separate stream of the write-ahead log:
///
/// ```text
/// offset  0   1      2      10
///         +---+------+------+---------
///         | 1 | type | time | command      big endian
///         +---+------+------+---------
/// ```
///
/// An instance [replays][#replay] that stream onto the checkpoint, and [#convert] rewrites the
/// result. The stream must stay in the log until the converted state is checkpointed, so that a
/// crash during the migration loses nothing.
public final class StandaloneStoreFormat1 {
  /// The store's stream in the node's log.
  public static final int STREAM = 1;

  private static final int TIME_OFFSET = 2;
  private static final int HEADER_BYTES = 10;

  /// Upper bound on Raft's terms. Every encoded term therefore starts with a zero byte.
  private static final long TERMS_MAX = 1L << 56;

  private sealed interface Command {}

  /// @param ttlNanos the key's time to live, counted from the entry's time, or 0 for no expiry
  private record Put(byte[] key, byte[] value, long ttlNanos) implements Command {
    Put {
      if (ttlNanos < 0) {
        throw new IllegalArgumentException("the time to live must be 0 or more");
      }
    }
  }

  private record Delete(byte[] key) implements Command {}

  /// Advances the logical time, so that keys expire even when there are no writes.
  private record Tick() implements Command {}

  /// Built on first use, because almost no node ever reads such a command.
  private static final class Commands {
    static final MessageTable<Command> TABLE =
        new MessageTable.Builder<Command>()
            .plain(1, "put", Put.class)
            .plain(2, "delete", Delete.class)
            .plain(3, "tick", Tick.class)
            .build();
  }

  private final StateStore store;
  private final long checkpointIndex;

  /// The log index of the last entry that was applied. The state's position is higher if the store
  /// was restored from a backup.
  private long index;

  private @Nullable String failure;

  /// Prepares to replay the stream.
  ///
  /// @param bytes the state from the newest intact checkpoint, or an empty state if there is none
  /// @param checkpointIndex the log index of the last entry that the checkpoint includes
  public StandaloneStoreFormat1(OrderedBytes bytes, long checkpointIndex) {
    this.store = new StateStore(bytes);
    this.checkpointIndex = checkpointIndex;
    this.index = checkpointIndex;
  }

  public static boolean isIn(Log log) {
    return log.lastIndex(STREAM) >= log.firstIndex(STREAM);
  }

  /// Whether a state has this format. A replica must not load such a state, because it would
  /// mistake users' keys for its system records.
  public static boolean isIn(OrderedBytes bytes) {
    StateStore store = new StateStore(bytes);
    return store.position() > 0 && !isGroupState(store.latest());
  }

  /// Whether a state is that of a Raft group, which always has a valid term record. In format 1 a
  /// user may have stored text under the same key, but text does not begin with a zero byte.
  public static boolean isGroupState(StateView state) {
    byte[] record = SystemRecords.get(state, "term");
    long term = record == null || record.length != Long.BYTES ? 0 : Bytes.getLong(record, 0);
    return term > 0 && term < TERMS_MAX;
  }

  /// Applies the next record of [#STREAM]. After a [#failure], all records are ignored.
  public void replay(LogRecord record) {
    if (failure != null || record.index() <= index) {
      return;
    }
    if (record.index() != index + 1) {
      failure =
          "no intact checkpoint reaches entry "
              + record.index()
              + ", where the log begins; restore a backup";
      return;
    }
    try {
      apply(record.bytes());
      index++;
    } catch (MalformedFrame e) {
      failure = "entry " + record.index() + " of the log cannot be read: " + e.reason();
    }
  }

  private void apply(byte[] entry) throws MalformedFrame {
    if (entry.length < HEADER_BYTES || entry[0] != 1) {
      throw new MalformedFrame("its header is not valid");
    }
    long nowNanos = Bytes.getLong(entry, TIME_OFFSET);
    Slice command = new Slice(entry, HEADER_BYTES, entry.length - HEADER_BYTES);
    List<Change> changes =
        switch (Commands.TABLE.decode(Byte.toUnsignedInt(entry[1]), command)) {
          case Put(byte[] key, byte[] value, long ttlNanos) ->
              List.of(new Change.Put(key, value, expiry(nowNanos, ttlNanos)));
          case Delete(byte[] key) -> List.of(new Change.Delete(key));
          case Tick _ -> List.of();
        };
    var _ = store.apply(StateBatch.withoutHistory(store.position() + 1, nowNanos, changes));
  }

  private long expiry(long nowNanos, long ttlNanos) {
    long time = Math.max(nowNanos, store.nowNanos());
    boolean neverExpires = ttlNanos == 0 || ttlNanos >= StateStore.NEVER - time;
    return neverExpires ? StateStore.NEVER : time + ttlNanos;
  }

  /// Returns why the replayed state is incomplete, or null if it has every entry.
  ///
  /// @param lastIndex the last index of [#STREAM] in the log
  public @Nullable String failure(long lastIndex) {
    if (failure != null || lastIndex >= checkpointIndex) {
      return failure;
    }
    return "the log ends with entry "
        + lastIndex
        + ", but the checkpoint holds entry "
        + checkpointIndex
        + ": a part of the log is missing; restore a backup";
  }

  /// Rewrites a state of this format in the layout of [KvLayout], and leaves any other state
  /// unchanged. Keys keep their revisions and versions. A key with an expiry time gets a lease of
  /// its own for the remaining time.
  public static void convert(OrderedBytes bytes) {
    if (!isIn(bytes)) {
      return;
    }
    StateStore store = new StateStore(bytes);
    List<Entry> converted = new ArrayList<>();
    for (Entry entry : store.latest().list(KeyRange.ALL, Integer.MAX_VALUE, Order.ASCENDING)) {
      long lease = 0;
      if (entry.expiresAtNanos() != StateStore.NEVER) {
        // Each log entry wrote one key, so the key's log position can serve as a unique lease id.
        lease = entry.position();
        long remainingNanos = Math.max(1, entry.expiresAtNanos() - store.nowNanos());
        byte[] record = new Lease(lease, remainingNanos, lease, 1).encode();
        converted.add(withMetadataOf(entry, LeaseKind.NATIVE.lease(lease), record));
        converted.add(
            withMetadataOf(
                entry, LeaseKind.NATIVE.attached(lease, entry.key()), KvLayout.attachment(true)));
      }
      converted.add(
          withMetadataOf(
              entry,
              KvLayout.data(entry.key()),
              KvLayout.value(entry.value(), LeaseKind.NATIVE, lease)));
    }
    store.replace(store.position(), store.nowNanos(), converted);
  }

  private static Entry withMetadataOf(Entry entry, byte[] key, byte[] value) {
    return new Entry(
        KeySpace.MACHINE.in(key),
        value,
        entry.position(),
        entry.createdPosition(),
        entry.version(),
        StateStore.NEVER);
  }
}
