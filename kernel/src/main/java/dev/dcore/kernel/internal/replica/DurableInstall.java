package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.migration.StandaloneStoreFormat1;
import dev.dcore.kernel.internal.raft.Boundary;
import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.storage.log.Log;
import dev.dcore.kernel.internal.storage.log.LogInput;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Makes an installed snapshot durable. The snapshot's state is already in memory. A replica
/// retains several checkpoints (copies of its state on disk), and this class writes new ones until
/// all of them hold the snapshot's state. It then empties the log, and appends a marker entry with
/// the snapshot's index and term.
///
/// Invariant: the log is truncated only after every retained checkpoint holds the snapshot, because
/// recovery falls back to an older checkpoint if the newest is damaged. A crash before the first
/// checkpoint leaves the old state with the old log. After a later crash, the replica repeats the
/// installation when it restarts ([RecoveredLog#installInterrupted]).
///
/// A state that was restored from a backup is installed the same way, with one more step that saves
/// the replica's first ballot (term and vote). The order is checkpoints, ballot, log. Recovery
/// relies on this order: a ballot on disk proves that the restored state is durable, and a log
/// without a ballot means that the ballot was lost.
final class DurableInstall {
  /// The pause after a failed checkpoint, since an immediate retry would most likely fail too.
  private static final long BACKOFF_NANOS = Duration.ofSeconds(1).toNanos();

  private enum Stage {
    CHECKPOINTING,
    SAVING_ORIGIN,
    TRUNCATING_SUFFIX,
    TRUNCATING_PREFIX,
    APPENDING_MARKER,
    SYNCING,
    DONE
  }

  private final Boundary boundary;
  private final GroupDisk disk;
  private final GroupState state;
  private final @Nullable GroupOrigin origin;
  private Stage stage = Stage.CHECKPOINTING;

  /// The log's sequence number of the marker entry.
  private long markerSequence;

  /// The number of completed checkpoints when the latest attempt began, or -1 before the first
  /// attempt. If the number is unchanged after the attempt, the attempt has failed.
  private long completedAtBegin = -1;

  /// When the pause after a failed checkpoint ends, or `Long.MIN_VALUE` if there is no pause.
  private long retryAtNanos = Long.MIN_VALUE;

  /// Begins the installation.
  ///
  /// @param boundary the snapshot's last index and term, and its Raft configuration
  /// @param origin the identity of the group that was restored from a backup, which is saved with
  ///   the first ballot. It is null for an ordinary snapshot
  DurableInstall(
      Boundary boundary, @Nullable GroupOrigin origin, GroupDisk disk, GroupState state) {
    this.origin = origin;
    this.boundary = boundary;
    this.disk = disk;
    this.state = state;
    Invariant.check(
        state.position() == boundary.index(), "the state must be at the snapshot's index");
    disk.onStateReplaced();
  }

  Boundary boundary() {
    return boundary;
  }

  boolean done() {
    return stage == Stage.DONE;
  }

  /// Returns when to retry a failed checkpoint, or `Long.MAX_VALUE` if no timer is needed. None is
  /// needed while a checkpoint is in flight, because its completion wakes the replica.
  long deadlineNanos() {
    boolean backsOff = stage == Stage.CHECKPOINTING && disk.checkpointsIdle();
    return backsOff && retryAtNanos != Long.MIN_VALUE ? retryAtNanos : Long.MAX_VALUE;
  }

  /// Begins the next checkpoint, after a pause if the last one failed.
  private void beginCheckpoint(long nowNanos) {
    if (completedAtBegin == disk.checkpointsCompleted() && retryAtNanos == Long.MIN_VALUE) {
      retryAtNanos = nowNanos + BACKOFF_NANOS;
    }
    if (nowNanos >= retryAtNanos) {
      retryAtNanos = Long.MIN_VALUE;
      completedAtBegin = disk.checkpointsCompleted();
      disk.beginCheckpoint(nowNanos, state);
    }
  }

  private void onCheckpointed(long nowNanos) {
    if (origin == null) {
      stage = Stage.TRUNCATING_SUFFIX;
    } else {
      stage = Stage.SAVING_ORIGIN;
      disk.saveOrigin(nowNanos, origin, _ -> stage = Stage.TRUNCATING_SUFFIX);
    }
  }

  /// Takes the next step, if the disk is ready for it.
  ///
  /// @return whether it made progress
  boolean advance(long nowNanos) {
    Stage previousStage = stage;
    Log log = disk.log();
    int stream = GroupLog.STREAM;
    long index = boundary.index();
    switch (stage) {
      case CHECKPOINTING -> {
        if (disk.compactableIndex() >= index) {
          onCheckpointed(nowNanos);
        } else if (disk.checkpointsIdle()) {
          beginCheckpoint(nowNanos);
        }
      }
      case TRUNCATING_SUFFIX -> {
        Invariant.check(
            disk.compactableIndex() >= index, "every checkpoint must hold the snapshot first");
        if (log.lastIndex(stream) < index) {
          stage = Stage.TRUNCATING_PREFIX;
        } else if (log.acceptsTruncation(stream)) {
          long from = Math.max(index, log.firstIndex(stream));
          disk.toLog(new LogInput.TruncateSuffix(stream, from), nowNanos);
          stage = Stage.TRUNCATING_PREFIX;
        }
      }
      case TRUNCATING_PREFIX -> {
        // The checkpoints also replace the records of a store that was just converted.
        int next = StandaloneStoreFormat1.isIn(log) ? StandaloneStoreFormat1.STREAM : stream;
        if (log.lastIndex(next) < log.firstIndex(next)) {
          stage = Stage.APPENDING_MARKER;
        } else if (log.acceptsTruncation(next)) {
          disk.toLog(new LogInput.TruncatePrefix(next, log.lastIndex(next)), nowNanos);
          stage = next == stream ? Stage.APPENDING_MARKER : stage;
          return true;
        }
      }
      case APPENDING_MARKER -> {
        byte[] marker =
            new Entry(
                    index, boundary.term(), Entry.Kind.SNAPSHOT, boundary.configuration().encode())
                .payload();
        if (log.accepts(stream, marker.length)) {
          markerSequence = log.nextSequence();
          disk.toLog(new LogInput.Append(stream, index, marker, 0, marker.length), nowNanos);
          stage = Stage.SYNCING;
        }
      }
      case SYNCING -> {
        if (log.acknowledged() >= markerSequence) {
          stage = Stage.DONE;
        }
      }
      case SAVING_ORIGIN, DONE -> {}
    }
    return stage != previousStage;
  }
}
