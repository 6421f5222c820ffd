/// Runs a Vert.x cluster on the shared store. Start with [dev.dcore.vertx.DcoreClusterManager].
/// `Keys` has the key layout, `Presence` writes one instance's keys, and `ClusterWatch` reads the
/// keys of all instances.
///
/// Invariant: this package never blocks a caller's thread on the store, except in `SyncMap`, which
/// Vert.x requires to be synchronous.
@NullMarked
package dev.dcore.vertx;

import org.jspecify.annotations.NullMarked;

// Design decisions
//
// Rejected alternatives:
//
// - Members from gossip, instead of keys with leases. Failover needs the same events in the same
//   order everywhere, and clients are not gossip members.
// - Keeping a returning instance out of HA. After enough partitions, no instance could run
//   verticles.
// - Consumers on the member's lease. The number of keys of a lease is limited.
// - A lease for each map entry. Each expiry would cost a log entry.
