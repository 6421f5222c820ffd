/// An eventually consistent key-value store for clusters that use the `gossip` coordinator. It is
/// backed by one replicated map, and holds the service catalogue, the settings and, optionally, the
/// users' keys. Start with [GossipStore].
///
/// Invariant: this package never makes a read or a write wait for another member, once the store
/// has loaded.
@NullMarked
package dev.dcore.node.internal.store.gossip;

import org.jspecify.annotations.NullMarked;

// Design decisions
//
// The gossip coordinator implements the coordinators' key-value interface on one replicated map.
// The catalogue, the routes, the clients and the rights therefore run on it unchanged. See
// docs/guides/gossip.md.
//
// Rejected alternatives:
//
// - Timestamps as revisions. A write that arrives late would lie behind a watcher's position.
// - Leases that every member times. Each renewal would be a write to all members. Asking the owner
//   costs no disk sync.
// - Confirmations that other members relay. Evidence would age at each hop. A datagram to the owner
//   needs no connection either.
// - Health by the failure detector alone. An agent with a full disk answers pings, but cannot
//   report a failed check.
// - The settings' voting protocol on local transactions. Concurrent writes of a setting's state
//   would undo each other's changes.
// - Standalone keys move by themselves. Diverged stores would lose values without anyone choosing a
//   rule.
