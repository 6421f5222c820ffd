package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.internal.store.mvcc.SystemRecords;
import dev.dcore.kernel.persistence.state.Change;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.store.StateWriter;
import java.util.List;

/// Prevents different standalone (unreplicated) stores from issuing the same ids.
///
/// A store derives each [id][#uniqueId], such as a lease id, from a log position. Every standalone
/// store's log starts at the same position. If a client failed over to another store, its ids would
/// therefore collide with ids that the other store has issued. To prevent this, each store adds its
/// own offset to the position.
///
/// The offset is a hash of the store's Raft configuration, which lists its only voter. It is saved
/// in the system record that marks the store as standalone. That record's value is the offset plus
/// 1.
public final class IdOffset {
  /// The upper bound of the offset. A restore from a backup moves the log position beyond this
  /// value, so ids keep increasing across a restore.
  private static final long OFFSET_MAX = 1L << 30;

  /// A constant that is added to lease ids in a store that has an offset. It is higher than any log
  /// position that a store reaches without a restore. It is also low enough to keep ids within 14
  /// digits, the most that Lua's JSON encoder preserves.
  private static final long LEASE_BASE = 1L << 45;

  private static final String STANDALONE_RECORD = "own";
  private static final String CONFIGURATION = "configuration";

  private IdOffset() {}

  /// Computes the offset, and returns the writes that save it. Returns no writes for a replicated
  /// store.
  static List<Change> choose(StateView state) {
    byte[] voters = SystemRecords.get(state, CONFIGURATION);
    if (voters == null || SystemRecords.get(state, STANDALONE_RECORD) == null) {
      return List.of();
    }
    long hash = 0;
    for (byte b : voters) {
      hash = Mix.combine(hash, b);
    }
    byte[] record = Bytes.ofLong(1 + Math.floorMod(hash, OFFSET_MAX));
    return List.of(new Change.Overwrite(SystemRecords.key(STANDALONE_RECORD), record));
  }

  /// Returns an id for an object that the command creates. Ids increase with the log position, and
  /// equal it in a replicated store.
  public static long uniqueId(StateWriter state) {
    return state.position() + of(state.before().view());
  }

  /// Returns the id for a newly granted lease. Without an offset, this is the current log position.
  /// With an offset, the id would equal a future log position, and a `KvMutation.PutForTime` at
  /// that position would choose the same lease id. Adding [#LEASE_BASE] prevents that collision.
  static long leaseId(StateWriter state) {
    long id = uniqueId(state);
    return id == state.position() ? id : LEASE_BASE + id;
  }

  /// Returns the store's offset, or 0 if the store is replicated or has been restored. A restored
  /// store needs no offset, because its log positions are derived from the time of the restore.
  static long of(StateView state) {
    byte[] record = SystemRecords.get(state, STANDALONE_RECORD);
    return record == null || SystemRecords.era(state) > 0 ? 0 : Bytes.getLong(record, 0) - 1;
  }
}
