package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.raft.Boundary;
import org.jspecify.annotations.Nullable;

/// Installs a leader's snapshot on a follower, in three stages:
///
/// 1. [#stage] writes each chunk to a file ([StagedSnapshot]), while the old state keeps serving.
/// 2. [#beginLoading] replaces the state in memory with the chunks.
/// 3. [#persist] checkpoints the new state and truncates the log ([DurableInstall]).
///
/// Recovery uses only the last stage, for a state that is already in memory.
///
/// Invariants: no entry is applied and no query runs while the state [is being loaded][#isLoading].
/// A snapshot is reported as installed only when it is durable.
final class SnapshotInstaller {
  /// The result of [#advance].
  sealed interface Progress {
    /// Nothing could be done.
    Progress IDLE = new Idle();

    /// One step was taken.
    Progress ADVANCED = new Advanced();

    record Idle() implements Progress {}

    record Advanced() implements Progress {}

    /// The snapshot was unusable. The old state is intact.
    record Rejected() implements Progress {}

    /// The state in memory is now the snapshot. The caller must [SnapshotInstaller#persist] it.
    record Loaded(Boundary boundary) implements Progress {}

    /// The new state is durable, and the log continues after `boundary`, the snapshot's last entry.
    record Installed(Boundary boundary) implements Progress {}

    /// The state in memory is unusable, so the replica must stop.
    record Failed(ReplicaFailure failure) implements Progress {}
  }

  private final GroupDisk disk;
  private final GroupState state;
  private final StagedSnapshot staged;

  /// The last index and term of the snapshot that is being loaded (stage 2), or null.
  private @Nullable Boundary loading;

  /// Whether loading has started. Loading must wait for any checkpoint that is still reading the
  /// old state.
  private boolean loadStarted;

  /// The installation that is being made durable (stage 3), or null.
  private @Nullable DurableInstall persisting;

  SnapshotInstaller(GroupDisk disk, GroupState state, StagedSnapshot staged) {
    this.disk = disk;
    this.state = state;
    this.staged = staged;
  }

  /// Stages one chunk.
  ///
  /// @param first whether the chunk begins a new snapshot
  /// @return false if the chunk cannot be staged, which drops the whole snapshot
  boolean stage(byte[] content, boolean first) {
    ReplicaFailure failure = staged.add(content, first);
    if (failure != null) {
      noteUnusable(failure);
    }
    return failure == null;
  }

  /// See [StagedSnapshot#whenReadyForChunk].
  void whenReadyForChunk(Runnable request) {
    staged.whenReadyForChunk(request);
  }

  /// Drops the staged chunks.
  void drop() {
    staged.drop();
  }

  /// Begins to replace the state with the staged chunks. Does nothing if there are none.
  void beginLoading(Boundary boundary) {
    loading = staged.isEmpty() ? null : boundary;
    loadStarted = false;
  }

  /// Starts stage 3, which checkpoints the in-memory state and makes the log continue after
  /// `boundary`.
  ///
  /// @param origin null unless the group was restored from a backup. In that case, this is the
  ///   group's identity, which is saved together with its first term and vote.
  void persist(Boundary boundary, @Nullable GroupOrigin origin) {
    Invariant.check(loading == null, "a partly loaded state must not be checkpointed");
    persisting = new DurableInstall(boundary, origin, disk, state);
  }

  /// Whether the state in memory is being replaced, and so must not be read or written.
  boolean isLoading() {
    return loading != null;
  }

  /// Whether no state is being loaded or made durable.
  boolean isIdle() {
    return loading == null && persisting == null;
  }

  long deadlineNanos() {
    return persisting == null ? Long.MAX_VALUE : persisting.deadlineNanos();
  }

  /// Takes the next step of the second or third stage, if the disk is ready for it.
  Progress advance(long nowNanos) {
    if (loading != null) {
      return advanceLoading(loading);
    }
    DurableInstall install = persisting;
    if (install == null) {
      return Progress.IDLE;
    }
    boolean advanced = install.advance(nowNanos);
    if (install.done()) {
      persisting = null;
      disk.terms().put(install.boundary().index(), install.boundary().term());
      return new Progress.Installed(install.boundary());
    }
    return advanced ? Progress.ADVANCED : Progress.IDLE;
  }

  private Progress advanceLoading(Boundary boundary) {
    ReplicaFailure failure = staged.failure();
    if (failure != null && staged.isPartlyLoaded()) {
      return new Progress.Failed(
          failure
              .prefixed("the leader's snapshot could not be loaded completely: ")
              .asTransitory());
    }
    if (failure != null) {
      loading = null;
      staged.drop();
      noteUnusable(failure);
      return new Progress.Rejected();
    }
    if (!loadStarted && disk.checkpointsIdle()) {
      loadStarted = true;
      // Flush buffered writes to the backend before its contents are replaced.
      state.settle();
      staged.beginLoading();
    }
    if (!staged.isLoaded()) {
      return Progress.IDLE;
    }
    staged.drop();
    state.reload();
    loading = null;
    ReplicaFailure unsupported = state.failure();
    return unsupported == null ? new Progress.Loaded(boundary) : new Progress.Failed(unsupported);
  }

  private void noteUnusable(ReplicaFailure failure) {
    disk.note("the leader's snapshot cannot be used: " + failure.reason());
  }
}
