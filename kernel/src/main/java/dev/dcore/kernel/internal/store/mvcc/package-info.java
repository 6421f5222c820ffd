/// The multi-version storage layer of the replicated state machines. It defines how their data is
/// laid out in one ordered store, and how much history is retained.
///
/// - Layout: start with [KeySpace], which partitions the state. [KvLayout] and [LeaseKind] define
///   the records of keys and leases, and [StateSize] measures their size.
/// - Compaction: [JournalRetention] compacts the history of user keys, using the limits that a
///   [KvRetention] command sets. [VersionRetention] compacts all other keys.
/// - Range operations: [MergedWalk] lets a command's scans see its own writes, and [DeletedKeys]
///   limits how much one command deletes.
///
/// Invariant: this package never uses a local clock or setting to decide what is stored. Replicas
/// that have applied the same entries therefore have the same records and retain the same history.
@NullMarked
package dev.dcore.kernel.internal.store.mvcc;

import org.jspecify.annotations.NullMarked;
