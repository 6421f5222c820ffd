package dev.dcore.kernel.internal.replica;

import org.jspecify.annotations.Nullable;

/// The phase of a replica's life cycle. Only [GroupReplica] changes it.
///
/// ```text
///   Opening --files are recovered--> Running --failure--> Stopped
///      +--------------------failure--------------------------^
/// ```
///
/// Invariant: a replica never returns to an earlier phase. A replica remains `Running` while it
/// installs a snapshot ([SnapshotInstaller]), or switches to a store that was restored from a
/// backup ([Succession]).
sealed interface ReplicaPhase {
  /// The files are being recovered, and Raft has not started. Requests are deferred or redirected.
  record Opening() implements ReplicaPhase {}

  /// Raft runs, and requests are served.
  record Running() implements ReplicaPhase {}

  /// The replica neither writes nor votes. After a disk error, [ReopeningReplica] replaces it.
  ///
  /// @param failure the error that is reported to callers
  /// @param hasOpened whether the state was recovered, so that it can still serve local reads
  record Stopped(ReplicaFailure failure, boolean hasOpened) implements ReplicaPhase {}

  /// Whether the state was recovered. Remains true after a stop.
  default boolean hasOpened() {
    return this instanceof Running;
  }

  /// Why the replica has stopped; null if it has not.
  default @Nullable ReplicaFailure failure() {
    return null;
  }

  default boolean isStopped() {
    return this instanceof Stopped;
  }

  /// Returns the phase that follows this one once the state has been recovered. A stopped replica
  /// stays stopped.
  default ReplicaPhase opened() {
    return switch (this) {
      case Opening _, Running _ -> new Running();
      case Stopped stopped -> new Stopped(stopped.failure(), true);
    };
  }
}
