package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.migration.StandaloneStoreFormat1;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.raft.Boundary;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.storage.checkpoint.CheckpointConfig;
import dev.dcore.kernel.internal.storage.checkpoint.CheckpointEffect;
import dev.dcore.kernel.internal.storage.checkpoint.CheckpointInput;
import dev.dcore.kernel.internal.storage.checkpoint.Checkpoints;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Replaces the state of a stopped replica with a backup. It writes the backup as two checkpoints,
/// because recovery needs a second one to fall back on. The next start truncates the old log
/// ([RecoveredLog#installInterrupted]).
///
/// To restore a Raft group, first inspect every node with [#look] to find the most advanced
/// [Boundary] (last index and term). Then restore every node with that boundary, the same backup
/// and the same voters. All nodes then begin with the same state, at an index higher than that of
/// any old state. The index and term at which the restored store begins are called its *era*.
///
/// Alternatively, each node can be restored independently with [#stage]. That only writes the
/// backup, and the nodes agree on the era later.
///
/// Invariant: a crash leaves either the old state or the new one.
public final class GroupRestore {
  /// The boundary of a node without data.
  public static final Boundary NOTHING = new Boundary(0, 0, Configuration.NONE);

  /// The names of the files that hold Raft's term and vote (the *ballot*). The caller must delete
  /// them together with the old log, and then write the contents from [#ballots]. An old ballot
  /// without its log would look like data loss at the next start.
  public static final List<String> BALLOTS = BallotSlots.NAMES;

  private static final NewEra UNUSED_ERA = new NewEra(0, 0);

  private final Disk disk;
  private final NodeId self;
  private final GroupConfig config;
  private final List<NodeId> voters;
  private final OrderedBytes backend;
  private final @Nullable Runnable loadBackup;
  private final Boundary replaced;
  private final NewEra era;
  private final Checkpoints checkpoints;
  private final Deque<CheckpointEffect> events = new ArrayDeque<>();
  private boolean stagesOnly;
  private @Nullable ReplicaFailure failure;
  private int checkpointsLeft = CheckpointConfig.KEPT_MIN;
  private Boundary found = NOTHING;
  private SortedMap<String, byte[]> ballots = new TreeMap<>();

  /// Creates a restore.
  ///
  /// @param backend an empty storage backend
  /// @param config the group's configuration. Its list of voters is empty for an unreplicated store
  /// @param loadBackup a task that clears the backend and writes the whole backup to it. It is null
  ///   only for [#look]
  /// @param replaced the most advanced boundary on any node of the group
  /// @param era the inputs from which the restored store's first index is computed. They must be
  ///   the same on all nodes
  public GroupRestore(
      Disk disk,
      OrderedBytes backend,
      NodeId self,
      GroupConfig config,
      @Nullable Runnable loadBackup,
      Boundary replaced,
      NewEra era) {
    this.replaced = replaced;
    this.era = era;
    this.disk = disk;
    this.backend = backend;
    this.self = self;
    this.config = config;
    this.voters = config.voters().isEmpty() ? List.of(self) : config.voters();
    this.loadBackup = loadBackup;
    this.checkpoints = new Checkpoints(backend, disk::buffer, config.checkpoints(), 0);
  }

  /// Creates a read-only instance, which only loads the node's checkpoint. Once it has ended,
  /// [#found] returns the checkpoint's boundary.
  public static GroupRestore look(
      Disk disk, OrderedBytes backend, NodeId self, GroupConfig config) {
    return new GroupRestore(disk, backend, self, config, null, NOTHING, UNUSED_ERA);
  }

  /// Creates an instance that writes the backup without choosing its era. The replica must be given
  /// an era when it is opened.
  ///
  /// @param backend an empty storage backend
  /// @param loadBackup a task that clears the backend and writes the whole backup to it
  public static GroupRestore stage(
      Disk disk, OrderedBytes backend, NodeId self, GroupConfig config, Runnable loadBackup) {
    GroupRestore restore =
        new GroupRestore(disk, backend, self, config, loadBackup, NOTHING, UNUSED_ERA);
    restore.stagesOnly = true;
    return restore;
  }

  /// The boundary of the node's newest intact checkpoint.
  public Boundary found() {
    return found;
  }

  /// Returns the new contents of the [#BALLOTS] files, by file name. The contents identify the
  /// restored group.
  public SortedMap<String, byte[]> ballots() {
    return ballots;
  }

  public void start(long nowNanos) {
    step(nowNanos, new CheckpointInput.Open(self.high(), self.low()));
  }

  public void onDisk(long nowNanos, DiskEvent event) {
    step(nowNanos, new CheckpointInput.Disk(event));
  }

  public boolean ended() {
    return checkpointsLeft == 0 || failure != null;
  }

  /// Returns the error message, or an empty string if the restore has not failed.
  public String failure() {
    return ReplicaFailure.textOf(failure);
  }

  private void step(long nowNanos, CheckpointInput input) {
    checkpoints.step(nowNanos, input, this::onEffect);
    while (!events.isEmpty()) {
      onEvent(nowNanos, events.removeFirst());
    }
  }

  private void onEffect(CheckpointEffect effect) {
    if (effect instanceof CheckpointEffect.Operation(long operationId, var operation)) {
      operation.carryOut(disk, operationId);
    } else {
      events.add(effect);
    }
  }

  private void onEvent(long nowNanos, CheckpointEffect effect) {
    switch (effect) {
      case CheckpointEffect.Operation _ ->
          Invariant.check(false, "disk operations must not be queued");
      case CheckpointEffect.Loaded _ -> {
        StandaloneStoreFormat1.convert(backend);
        found = state().boundary(voters);
        if (loadBackup == null) {
          checkpointsLeft = 0;
          return;
        }
        loadBackup.run();
        StandaloneStoreFormat1.convert(backend);
        GroupState state = state();
        if (stagesOnly) {
          state.stage();
        } else {
          beginEra(state);
        }
        checkpoints.onReplaced();
        beginCheckpoint(nowNanos, state);
      }
      case CheckpointEffect.Completed _ -> {
        checkpointsLeft--;
        if (checkpointsLeft > 0) {
          beginCheckpoint(nowNanos, state());
        }
      }
      case CheckpointEffect.Failed(long _, String reason) -> failure = ReplicaFailure.of(reason);
      case CheckpointEffect.Unlisted(String reason) -> failure = ReplicaFailure.of(reason);
    }
  }

  private void beginEra(GroupState state) {
    // If the node's store is unreplicated but the backup's was not, convert the state first.
    if (config.voters().isEmpty() && !state.own()) {
      state.beginOwnStore(self);
    }
    state.restore(voters, replaced, era);
    ballots =
        BallotSlots.first(
            config.voters().isEmpty()
                ? new GroupOrigin(GroupOrigin.OWN, voters)
                : GroupOrigin.of(state.boundary(voters), self));
  }

  private GroupState state() {
    return new GroupState(backend, config.machine(), config.state(), checkpoints::onWritten);
  }

  private void beginCheckpoint(long nowNanos, GroupState state) {
    checkpoints.step(
        nowNanos, new CheckpointInput.Begin(state.snapshot(), state.position()), this::onEffect);
  }
}
