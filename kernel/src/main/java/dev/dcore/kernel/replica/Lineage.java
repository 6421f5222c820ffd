package dev.dcore.kernel.replica;

import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.consensus.Configuration;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.restore.Era;
import dev.dcore.kernel.store.ReplicatedState;
import java.util.List;
import java.util.SortedMap;

/// The number that identifies a store across all its restores from backup. Each restore starts a
/// Raft group with a new number ([GroupOrigin]); the lineage is the number of the first.
///
/// Invariant: no log entry writes the lineage, because replicas of earlier releases would not, and
/// the states would diverge. A backup gets it as a system record (a reserved key) instead, so the
/// restored state and its later backups inherit it.
final class Lineage {
  static final long UNKNOWN = 0;

  private static final String RECORD = Era.LINEAGE;

  /// The voters of a restored backup that had no lineage.
  private static final String FORMER_VOTERS = "former-voters";

  private Lineage() {}

  /// @param group the group number of the replica that holds the state
  static long of(StateView state, long group) {
    byte[] record = ReplicatedState.system(state, RECORD);
    if (record != null) {
      return Bytes.getLong(record, 0);
    }
    return group == GroupOrigin.UNNUMBERED || group == GroupOrigin.OWN ? UNKNOWN : group;
  }

  /// Returns the state with its lineage, at the same position. Closing the view releases the fork.
  static StateView marked(OrderedBytes fork, long group) {
    StateStore store = new StateStore(fork);
    long lineage = of(store.latest(), group);
    if (lineage != UNKNOWN && ReplicatedState.system(store.latest(), RECORD) == null) {
      store.annotate(ReplicatedState.systemKey(RECORD), Bytes.ofLong(lineage));
    }
    return store.snapshot();
  }

  /// Adds the backup's voters to the records of a restore, if the backup has no lineage to identify
  /// its store. A backup names its voters only if they have ever changed.
  static void keepFormerVoters(StateView backup, SortedMap<String, byte[]> records) {
    List<NodeId> voters = GroupState.boundary(backup, List.of()).configuration().voters();
    if (!voters.isEmpty() && ReplicatedState.system(backup, RECORD) == null) {
      records.put(FORMER_VOTERS, Configuration.of(voters).encode());
    }
  }

  static List<NodeId> formerVoters(StateView state) {
    byte[] record = ReplicatedState.system(state, FORMER_VOTERS);
    return record == null ? List.of() : Configuration.decode(record).voters();
  }
}
