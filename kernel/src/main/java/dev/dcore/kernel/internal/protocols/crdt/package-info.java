/// Replication of CRDTs without a leader, written as a [dev.dcore.kernel.service.Service] on the
/// public [dev.dcore.kernel.service.Host]. Start with
/// [dev.dcore.kernel.internal.protocols.crdt.Leaderless], which gives an overview of the
/// components.
///
/// | term | meaning |
/// |---|---|
/// | writer | a source of updates; each run of a node is a new one |
/// | dot | the id of one write: its writer and a sequence number |
/// | sibling | one of the concurrent values of a key |
/// | row | one key of an object, with its siblings |
/// | residual | the updates that a row has seen ahead of the replica's version vector |
/// | lineage | a group of writers that are retired together |
/// | floor | one entry of the vector that replaces all retired writers of a lineage |
/// | roster | the list of replicas, among which quorums are counted |
/// | voter set | the store's voters, of which a majority consists |
/// | census | the configured replicas with their marks, which decide who counts without a store |
///
/// Invariant: this package never reveals a state, to the application or to another member, before
/// that state is durable.
package dev.dcore.kernel.internal.protocols.crdt;

// Design decisions
//
// The version vector takes about 30 bytes for each writer, so a delta (`Deltas`) carries only the
// part that can affect its rows. Repair and quorums send the whole vector, and idle replicas only
// its hash.
//
// Rejected alternatives:
//
// - One CRDT for each set or map, as in Pekko. Repair and storage then cost the whole collection.
// - Quorums drop a member some time after it has left. It may hold the only other copy of a write,
//   or be running behind a partition.
// - Quorums read the store's voters directly. New voters may lack what the old ones acknowledged,
//   and members hear of a change at different times.
// - The sets of voters as a row, like the roster. Every reply must carry them anyway, and a member
//   could not add one before it may write.
// - A majority of all members, whatever their marks. It could consist of disks that are declared to
//   vanish, on the side of a partition that the other side writes off.
// - Marks are read from the member list only. The list drops members that are away, and the others
//   would then count in their place. The roster keeps each mark as a second value.
// - `ALL` skips the members that do not count. A read at `ONE` on such a member could miss a write
//   to all.
// - Tombstones that expire, as in Cassandra. A member that is away for longer brings deleted data
//   back.
// - A wall-clock deadline for expiring entries. One running member with a fast clock would remove
//   them everywhere. A count that restarts with its member might never end, so a copy carries its
//   age, and only a restart reads the wall clock. See docs/guides/crdts.md#expiring-entries.
// - A version vector in each row. It is larger than a small value, and is a tombstone once the row
//   is deleted.
// - Repair from a log of dots instead of digests. The log must wait for the slowest member, and
//   does not cover a restored disk.
// - A delta with only the dots that it replaces. Deletions have no dots, so a value that the writer
//   had seen deleted could reappear.
// - The vector's difference from the last delta on each stream. With many writers, most entries
//   change between two deltas of one writer.
// - Gossip or a broadcast tree for deltas. They relieve the writer, but add hops or duplicates.
