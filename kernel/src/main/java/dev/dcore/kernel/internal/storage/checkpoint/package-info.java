/// Incremental checkpoints: the state at one log position, saved in files, so that the log before
/// that position can be truncated. Start with [Checkpoints]. [Manifest] and [ChunkFormat] define
/// the format, [CheckpointWriter] has the order of writes and syncs, and [CheckpointLoader] the
/// recovery.
///
/// Invariant: this package never reports a checkpoint as complete before it is durable and has been
/// read back, and never lets two consecutive checkpoints share a file.
@NullMarked
package dev.dcore.kernel.internal.storage.checkpoint;

import org.jspecify.annotations.NullMarked;
