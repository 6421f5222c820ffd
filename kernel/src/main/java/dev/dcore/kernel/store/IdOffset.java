package dev.dcore.kernel.store;

import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.base.Mix;
import dev.dcore.kernel.persistence.state.Change;
import dev.dcore.kernel.persistence.state.StateView;
import java.util.List;

/// What a standalone store adds to a position to make an [id][StateWriter#uniqueId]. Such stores
/// all count through the same positions, and a client that fails over takes its ids to another one.
///
/// The offset is a hash of the store's only voter. It is kept in the system record that marks a
/// standalone store, whose value is 1 plus the offset.
final class IdOffset {
  /// The version of the store's commands that chooses the offset.
  static final int VERSION = 6;

  /// Below the first position of any restored store, so that ids still rise through a restore.
  private static final long OFFSET_MAX = 1L << 30;

  /// Above any position that a store reaches by counting, and within the 14 digits of Lua's JSON.
  private static final long LEASE_BASE = 1L << 45;

  private static final String OWN = "own";
  private static final String CONFIGURATION = "configuration";

  private IdOffset() {}

  /// Returns the writes that choose the offset; none for a replicated store.
  static List<Change> choose(StateView state) {
    byte[] voters = ReplicatedState.system(state, CONFIGURATION);
    if (voters == null || ReplicatedState.system(state, OWN) == null) {
      return List.of();
    }
    long hash = 0;
    for (byte each : voters) {
      hash = Mix.combine(hash, each);
    }
    byte[] record = Bytes.ofLong(1 + Math.floorMod(hash, OFFSET_MAX));
    return List.of(new Change.Overwrite(ReplicatedState.systemKey(OWN), record));
  }

  /// Returns the id for a granted lease. It must not be a later position, which a
  /// [KvMutation.PutForTime] would need for its own lease.
  static long leaseId(StateWriter state) {
    long id = state.uniqueId();
    return id == state.position() ? id : LEASE_BASE + id;
  }

  /// A restored store needs no offset, because its positions count from the time of the restore.
  static long of(StateView state) {
    byte[] record = ReplicatedState.system(state, OWN);
    return record == null || ReplicatedState.era(state) > 0 ? 0 : Bytes.getLong(record, 0) - 1;
  }
}
