/// The write-ahead log: one append-only sequence of records per node, stored in segment files and
/// shared by several streams. Start with [Log].
///
/// - Format: a segment is a [SegmentHeader] followed by batches. A batch is a [BatchHeader]
///   followed by records ([RecordFormat]).
/// - Appending: [GroupCommit] and [CommitDelay]; [SegmentPreallocator] and [Seal] for rotation.
/// - Crash recovery: [LogRecovery] reads, and [TailRewrite] makes the result durable.
/// - Reading: [LogReader], and [LogSalvage] for a corrupt log.
///
/// A *sequence* numbers the records of the log, an *index* those of one stream, and an *ordinal*
/// the segments. A *sync* is an fsync. A *mark* is an empty batch that records how far the log is
/// synced. The *tip* is the newest valid segment that recovery finds.
///
/// Invariant: this package never acknowledges a record before it is as durable as the sync policy
/// requires, and never skips damage to a durable record.
@NullMarked
package dev.dcore.kernel.internal.storage.log;

import org.jspecify.annotations.NullMarked;

// Design decisions
//
// - Log files are allocated in advance, and never recycled. They read as zeros, so
//   recovery can tell a torn write from damage. Otherwise most power losses would leave replicas
//   unable to vote. See docs/reference/log.md#recovery.
// - Under large batches, the log calls `fallocate` instead of writing zeros. Zeros would double the
//   bytes written, and a sparse file would not reserve the space.
