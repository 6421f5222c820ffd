/// Implements [dev.dcore.io.coordinators.KvStore] on ZooKeeper. Start with [ZooKeeperStore].
/// [Space] describes the layout of the znodes.
///
/// - A key is a persistent znode, and a revision is a zxid ([Reading], [Writing]).
/// - A transaction is a `multi` with optimistic version checks ([Transaction]).
/// - A lease is a znode rather than a session. The clients delete it when it expires ([Leases],
///   [LeasedKeys], [Expiry]).
/// - A watch uses a persistent ZooKeeper watch, and reads each key that changes ([KeyWatches]).
/// - [PredecessorSearch] finds the contender that a lock waiter must wait for.
/// - [Connection], [Call] and [Calls] handle sessions, retries and limits.
///
/// Invariant: a write that is not idempotent is never resent after a connection loss; the caller
/// learns that its outcome is unknown. Curator retries such writes, so this package uses
/// ZooKeeper's own client.
@NullMarked
package dev.dcore.adapters.zookeeper;

import org.jspecify.annotations.NullMarked;

// Design decisions: leases
//
// A lease is a persistent znode, which a keep-alive rewrites. Any connected program deletes it if
// it has not changed for the TTL on that program's monotonic clock. Programs store the lease's age
// eight times per TTL, at intervals between a minute and an hour, and a program that connects
// continues from that age. TTL nodes and modification times follow the wall clock, whose jump would
// release a lock early.
