package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.migration.StandaloneStoreFormat1;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.raft.Ballot;
import dev.dcore.kernel.internal.raft.Boundary;
import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.replica.restore.Era;
import dev.dcore.kernel.persistence.log.LogRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides how a replica starts, from its configuration and from the ballot (term and vote),
/// checkpoint and log that [GroupDisk] has loaded.
///
/// A node is configured with either a replicated store or its *own store*, which is not replicated.
/// A backup is *staged* if it has been restored to the directory but has no [Era] yet. The era is
/// the index and term at which the restored store begins.
///
/// The following cases are checked in order, and each results in a [Next] step:
///
/// 1. The directory holds a different kind of store than the configured one: fail.
/// 2. The node's own store does not exist yet, or is a [StandaloneStoreFormat1]: create or convert
///    it, then install it.
/// 3. The directory holds a staged backup: begin its era, then install it with a first ballot.
///    Likewise if a crash interrupted a takeover before its ballot was saved.
/// 4. There is a gap between the checkpoint and the log: replace the log, then decide again.
/// 5. The log does not match the checkpoint: install the checkpoint's state with an empty log.
/// 6. Otherwise, even if the directory is empty: start Raft.
///
/// Invariant: a replica never starts on the wrong kind of store. A node that has lost its ballot is
/// never mistaken for a new node, because it could then vote twice in one term.
final class Recovery {
  /// What the replica must do next.
  sealed interface Next {
    /// Start Raft with this log.
    record Start(Boundary boundary, List<Entry> entries) implements Next {}

    /// Make the state in memory durable, then start Raft with an empty log.
    record Install(Boundary boundary) implements Next {}

    /// Like [Install], but also save the first ballot of a restored group.
    record InstallFirst(Boundary boundary, GroupOrigin origin) implements Next {}

    /// Wait for the disk to finish replacing the log.
    record Wait() implements Next {}

    record Fail(ReplicaFailure failure) implements Next {}
  }

  private final NodeId self;

  /// Whether the node is configured with its own store, rather than a replicated one.
  private final boolean ownStore;

  /// The initial voters according to the node's configuration. For an unreplicated store, the list
  /// contains only this node.
  private final List<NodeId> configuredVoters;

  private final GroupDisk disk;
  private final GroupState state;
  private final GroupIdentity identity;
  private final Runnable onStateReplaced;

  /// The era with which a staged backup begins.
  private Era era = Era.NONE;

  /// The node's own store while its log is replayed, if it may have the old format.
  private @Nullable StandaloneStoreFormat1 oldStore;

  /// Whether entries that this node has acknowledged may be missing at the end of the log.
  private boolean logSuspect;

  /// @param onStateReplaced a callback that runs whenever recovery has loaded or rewritten the
  ///   state
  Recovery(
      NodeId self,
      GroupConfig config,
      GroupDisk disk,
      GroupState state,
      GroupIdentity identity,
      Runnable onStateReplaced) {
    this.self = self;
    this.ownStore = config.voters().isEmpty();
    this.configuredVoters = ownStore ? List.of(self) : config.voters();
    this.disk = disk;
    this.state = state;
    this.identity = identity;
    this.onStateReplaced = onStateReplaced;
  }

  List<NodeId> configuredVoters() {
    return configuredVoters;
  }

  boolean isLogSuspect() {
    return logSuspect;
  }

  void setEra(Era decided) {
    era = decided;
  }

  /// Loads the state once the backend holds the newest checkpoint. A checkpoint in the old format
  /// is loaded only after its conversion.
  ///
  /// @param index the log index of the checkpoint's last entry
  void onCheckpointLoaded(long index) {
    boolean old = StandaloneStoreFormat1.isIn(state.backend());
    if (!old) {
      state.reload();
      onStateReplaced.run();
    }
    if (lacksOwnStore() && (old || disk.ballots().origin() == null)) {
      oldStore = new StandaloneStoreFormat1(state.backend(), index);
    }
  }

  void onOtherRecord(LogRecord record) {
    if (oldStore != null && record.stream() == StandaloneStoreFormat1.STREAM) {
      oldStore.replay(record);
    }
  }

  /// Whether the node is configured with its own store, but has none in the current format.
  private boolean lacksOwnStore() {
    GroupOrigin saved = disk.ballots().origin();
    return ownStore && !state.own() && (saved == null || !saved.own());
  }

  /// Decides how to start, once all files have been read.
  ///
  /// @param suspect whether the files show signs that entries were lost from the end of the log
  Next onLogRead(long nowNanos, List<Entry> entries, boolean suspect) {
    logSuspect = suspect;
    GroupOrigin saved = disk.ballots().origin();
    boolean old =
        StandaloneStoreFormat1.isIn(state.backend())
            || (saved == null && StandaloneStoreFormat1.isIn(disk.log()));
    if (!ownStore && (old || state.own())) {
      return new Next.Fail(
          ReplicaFailure.haltingNode(
              "this directory holds a standalone store, which a replica would overwrite:"
                  + " start the node without --expect and --voters to use that store, or with an"
                  + " empty directory to create a replica"));
    }
    if (lacksOwnStore()) {
      boolean hasVoted = !disk.ballots().saved().equals(Ballot.NONE);
      boolean empty = state.position() == 0 && saved == null && !hasVoted && entries.isEmpty();
      return old || empty
          ? beginOwnStore()
          : new Next.Fail(
              ReplicaFailure.haltingNode(
                  "this directory holds a replica of a replicated store: start the node with the"
                      + " voters of that store"));
    }
    if (saved == null && !hadBallot(entries) && (state.staged() || !era.isNone())) {
      return beginEra();
    }
    if (saved != null && state.isJustTakenOver() && disk.ballots().successor() == null) {
      Boundary first = state.boundary(configuredVoters);
      GroupOrigin origin = originOfTakeOver(first);
      if (saved.group() != origin.group()) {
        identity.setOrigin(origin);
        ReplicaFailure diskFull = disk.readOnly();
        return diskFull == null ? new Next.InstallFirst(first, origin) : new Next.Fail(diskFull);
      }
    }
    return resume(nowNanos, entries, saved);
  }

  /// Returns the origin of the group that [Survivors] begin. It keeps the configured voters, which
  /// a restart compares with the options.
  GroupOrigin originOfTakeOver(Boundary first) {
    return new GroupOrigin(GroupOrigin.of(first, self).group(), configuredVoters);
  }

  /// Decides how to start in the usual case, when there is no store to migrate and no staged
  /// backup.
  ///
  /// @param saved the group's identity as recorded in the ballot files, or null if the node is new
  ///   or those files are lost
  private Next resume(long nowNanos, List<Entry> entries, @Nullable GroupOrigin saved) {
    Boundary checkpoint = state.boundary(saved == null ? configuredVoters : saved.voters());
    RecoveredLog log = RecoveredLog.of(entries, checkpoint);
    if (saved == null && ownStore) {
      disk.ballots().reset();
    } else if (saved == null && hadBallot(entries)) {
      if (log.configuration().decidesAlone(self)) {
        return new Next.Fail(
            ReplicaFailure.of(
                GroupDisk.BALLOT_LOST
                    + ", and there is no other voter: put one of the files back if it was moved, or"
                    + " restore a backup"));
      }
      disk.markBallotLost();
    }
    logSuspect |= disk.ballots().saved().lost();
    if (state.failure() != null) {
      return new Next.Fail(state.failure());
    }
    if (log.failure() != null) {
      disk.replaceLog(nowNanos, log.failure());
      return new Next.Wait();
    }
    identity.setOrigin(saved == null ? newOrigin(checkpoint) : saved);
    ReplicaFailure wrongVoters =
        saved == null ? null : saved.checkVoters(configuredVoters, log.configuration());
    if (wrongVoters != null && disk.ballots().successor() == null) {
      return new Next.Fail(wrongVoters);
    }
    if (log.installInterrupted()) {
      return new Next.Install(log.boundary());
    }
    return new Next.Start(log.boundary(), log.entries());
  }

  /// Whether this node has ever saved a ballot. A non-empty log proves that it has: a leader saves
  /// its own vote before it appends, and a follower saves the leader's term before it is sent
  /// entries. A restore also saves a ballot before it writes the log.
  private boolean hadBallot(List<Entry> entries) {
    return !entries.isEmpty() || disk.ballots().saved().lost();
  }

  private GroupOrigin newOrigin(Boundary checkpoint) {
    if (ownStore) {
      return new GroupOrigin(GroupOrigin.OWN, configuredVoters);
    }
    return disk.ballots().saved().lost()
        ? new GroupOrigin(GroupOrigin.UNKNOWN, configuredVoters)
        : GroupOrigin.of(checkpoint, self);
  }

  /// Begins the era of a staged backup. If an earlier attempt crashed, the state may already be in
  /// the new era, and only the ballot remains to be saved.
  private Next beginEra() {
    if (state.staged() && !era.isNone() && state.failure() == null) {
      state.beginEra(era);
      onStateReplaced.run();
    }
    if (state.failure() != null) {
      return new Next.Fail(state.failure());
    }
    if (era.isNone() || state.position() < era.position()) {
      return new Next.Fail(
          ReplicaFailure.of(
              "the restored files are damaged or incomplete: run `dcore restore` again"));
    }
    if (disk.readOnly() != null) {
      return new Next.Fail(disk.readOnly());
    }
    Boundary first = state.boundary(configuredVoters);
    GroupOrigin origin = GroupOrigin.of(first, self);
    identity.setOrigin(origin);
    return new Next.InstallFirst(first, origin);
  }

  /// Creates the node's own store: an empty one, or one with the keys of the old store.
  private Next beginOwnStore() {
    long lastIndex = disk.log().lastIndex(StandaloneStoreFormat1.STREAM);
    String failure = oldStore == null ? null : oldStore.failure(lastIndex);
    oldStore = null;
    if (failure != null) {
      return new Next.Fail(ReplicaFailure.of(failure));
    }
    StandaloneStoreFormat1.convert(state.backend());
    state.reload();
    state.beginOwnStore(self);
    Invariant.check(state.own(), "the converted state must be a standalone store");
    onStateReplaced.run();
    return new Next.Install(state.boundary(configuredVoters));
  }

  /// Whether the group has other voters. This does not consult the log, because the log may be
  /// damaged.
  boolean othersHoldData() {
    if (!disk.ballots().latestVoters().isEmpty()) {
      return !disk.ballots().latestVoters().equals(List.of(self));
    }
    GroupOrigin saved = disk.ballots().origin();
    List<NodeId> first = saved == null ? configuredVoters : saved.voters();
    return !state.boundary(first).configuration().isOnly(self);
  }
}
