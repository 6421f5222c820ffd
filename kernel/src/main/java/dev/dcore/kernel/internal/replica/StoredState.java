package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.internal.migration.StandaloneStoreFormat1;
import dev.dcore.kernel.internal.raft.Boundary;
import dev.dcore.kernel.internal.raft.QuorumPolicy;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.TokenOrigin;
import dev.dcore.kernel.persistence.state.ByteWrites;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.persistence.state.StateView;
import java.util.List;
import java.util.function.Consumer;

/// A summary of the state in a backup, computed from the backup's contents alone. The backup may
/// come from a replicated store, or from a single node's unreplicated store.
///
/// @param position the index of the last log entry in the state, or 0 if the store was never
///   written to
/// @param confirmed whether the state is known to include every write that was acknowledged before
///   the backup was taken. A replica can confirm that only if it can reach a majority.
/// @param replicated whether it is the state of a replicated store
/// @param keys the number of user keys, not counting the records for sessions, leases and voters
public record StoredState(long position, boolean confirmed, boolean replicated, long keys) {
  /// Summarizes a state. `groupFormat` is false if the state is empty, or is a
  /// [StandaloneStoreFormat1].
  private static StoredState of(StateView state, boolean groupFormat) {
    // An unconfirmed backup contains a marker, and writing the marker advanced the state's
    // position. The marker holds the original position. It is 0 here if there is no marker.
    long markedPosition = groupFormat ? GroupState.unconfirmed(state) : 0;
    return new StoredState(
        markedPosition == 0 ? state.position() : markedPosition,
        markedPosition == 0,
        groupFormat && !GroupState.own(state),
        groupFormat ? KvMachine.keys(state) : state.keys());
  }

  /// Summarizes a state that arrives in parts, in key order, without keeping the parts. The first
  /// part has the position and the system records, which are small.
  public static final class Reader implements Consumer<ByteWrites> {
    private StoredState summary = new StoredState(0, true, false, 0);
    private Boundary boundary = GroupRestore.NOTHING;
    private long storeId;
    private long tokenOrigin;
    private boolean firstPartRead;
    private boolean groupFormat;

    @Override
    public void accept(ByteWrites part) {
      MemoryBytes bytes = new MemoryBytes();
      bytes.write(part);
      StateView state = new StateStore(bytes).latest();
      if (!firstPartRead) {
        firstPartRead = true;
        groupFormat = StandaloneStoreFormat1.isGroupState(state);
        summary = of(state, groupFormat);
        boundary = groupFormat ? GroupState.boundary(state, List.of()) : boundary;
        storeId = groupFormat ? Lineage.storeId(state) : Lineage.UNKNOWN;
        tokenOrigin = groupFormat ? TokenOrigin.of(state) : 0;
      } else if (groupFormat) {
        // The count from the first part covers the whole state, and still includes the internal
        // keys of the later parts. For a later part, KvMachine.keys returns minus the number of its
        // internal keys, so adding that result removes them from the count.
        long keys = summary.keys + KvMachine.keys(state);
        summary = new StoredState(summary.position, summary.confirmed, summary.replicated, keys);
      }
    }

    /// Returns the summary of the whole state. Call it after the last part.
    public StoredState whole() {
      return summary;
    }

    /// Returns the number that all backups of this store share, also after a restore or a takeover.
    public long storeId() {
      return storeId;
    }

    /// Returns what the store adds to a position to form a fencing token; see [TokenOrigin].
    public long tokenOrigin() {
      return tokenOrigin;
    }

    /// Returns the term of the last entry. To find the newer of two states, compare terms first and
    /// positions second, because a deposed leader may hold many entries that were never committed.
    public long term() {
      return boundary.term();
    }

    /// Returns the store's quorum policy. A store that is restored from the backup gets the same
    /// policy.
    public QuorumPolicy policy() {
      return boundary.configuration().policy();
    }
  }
}
