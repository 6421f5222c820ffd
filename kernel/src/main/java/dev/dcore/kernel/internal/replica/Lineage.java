package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.replica.restore.Era;
import dev.dcore.kernel.internal.store.mvcc.SystemRecords;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.persistence.state.StateView;
import java.util.List;
import java.util.SortedMap;

/// Reads and records a store's *lineage*: a number that stays the same across restores from backup.
/// Each restore starts a Raft group with a new group number ([GroupOrigin]). The lineage is the
/// number of the store's original group.
///
/// Invariant: applying a log entry never writes the lineage. A replica whose code lacks that write
/// would diverge from one whose code has it. Instead, the lineage is added to each backup as a
/// system record (a reserved key). A restored state, and every later backup of it, inherits the
/// record.
final class Lineage {
  static final long UNKNOWN = 0;

  private static final String RECORD = Era.LINEAGE;

  /// The system record that lists the voters from before a restore; see [#recordFormerVoters].
  private static final String FORMER_VOTERS = "former-voters";

  private Lineage() {}

  /// Returns the recorded lineage or, if there is none, the current group's number. Returns
  /// [#UNKNOWN] if that number is one of the reserved values, which do not identify a particular
  /// store.
  ///
  /// @param group the group number of the replica that holds the state
  static long of(StateView state, long group) {
    byte[] record = SystemRecords.get(state, RECORD);
    if (record != null) {
      return Bytes.getLong(record, 0);
    }
    return group == GroupOrigin.UNNUMBERED || group == GroupOrigin.OWN ? UNKNOWN : group;
  }

  /// Adds the lineage record to a copy of the state that will become a backup. The applied index
  /// does not change.
  ///
  /// @param fork a private copy of the state
  /// @return a view of the copy. Closing the view releases the copy
  static StateView addToBackup(OrderedBytes fork, long group) {
    StateStore store = new StateStore(fork);
    long lineage = of(store.latest(), group);
    if (lineage != UNKNOWN && SystemRecords.get(store.latest(), RECORD) == null) {
      store.annotate(SystemRecords.key(RECORD), Bytes.ofLong(lineage));
    }
    return store.snapshot();
  }

  /// Records the voters of a backup that has no lineage, so that replicas can recognize the
  /// restored store by its former voters instead. Does nothing if the backup lists no voters, which
  /// is the case if the initial voters were never changed.
  ///
  /// @param records the system records that the restore will write, to which the voters are added
  static void recordFormerVoters(StateView backup, SortedMap<String, byte[]> records) {
    List<NodeId> voters = voters(backup);
    if (!voters.isEmpty() && SystemRecords.get(backup, RECORD) == null) {
      records.put(FORMER_VOTERS, Configuration.of(voters).encode());
    }
  }

  /// Returns a number that is the same in all backups of one store, also after a restore. A store
  /// without a lineage, such as a standalone one, is identified by its voters before the restore.
  static long storeId(StateView backup) {
    long id = of(backup, UNKNOWN);
    if (id == UNKNOWN) {
      List<NodeId> voters = formerVoters(backup);
      for (NodeId voter : voters.isEmpty() ? voters(backup) : voters) {
        id = Mix.combine(Mix.combine(id, voter.high()), voter.low());
      }
    }
    return id;
  }

  private static List<NodeId> voters(StateView state) {
    return GroupState.boundary(state, List.of()).configuration().voters();
  }

  static List<NodeId> formerVoters(StateView state) {
    byte[] record = SystemRecords.get(state, FORMER_VOTERS);
    return record == null ? List.of() : Configuration.decode(record).voters();
  }
}
