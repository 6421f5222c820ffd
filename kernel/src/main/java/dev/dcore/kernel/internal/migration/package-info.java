/// The formats that earlier releases stored. A format that can be converted before a replica starts
/// is converted here. The others are read next to their successors, which this table lists.
///
/// | what was stored | until | where it is read |
/// |---|---|---|
/// | a standalone store that is not a Raft group | 0.1 | [StandaloneStoreFormat1] |
/// | backup format 1 | 0.3 | `io.internal.backup.BackupFormat1Reader` |
/// | a backup without a lineage | 0.3 | `replica.Lineage` |
/// | ballot files without a group number | 0.1 | `replica.BallotSlots` |
/// | log segments of versions 1 and 2, and recycled ones | 0.7 | `storage.log.BatchHeader`, `SegmentHeader` |
/// | RocksDB's large values, inline | 0.3 | `adapters.rocksdb.SplitValues` |
/// | audit lines that end after the status | 0.3 | `node.internal.audit.Search` |
/// | services under gossip, in the standalone store | 0.3 | `node.internal.store.gossip.GossipStore` |
/// | log entries of store versions 1 to 7 | 0.7 | the state machines; see `store.StoreVersion` |
///
/// Invariant: this package never removes old data before its replacement is durable.
@NullMarked
package dev.dcore.kernel.internal.migration;

import org.jspecify.annotations.NullMarked;

// Design decisions
//
// - Log entries of an old store version are not converted. A killed replica has a log tail of which
//   only Raft can say whether it was committed, so the state machines keep the old rules.
