/// An eventually consistent key-value store for clusters that use the `gossip` coordinator. It is
/// backed by one replicated map, and holds the service catalogue, the settings and, optionally, the
/// users' keys. Start with [GossipStore].
///
/// Invariant: this package never makes a read or a write wait for another member, once the store
/// has loaded.
@NullMarked
package dev.dcore.node.gossip;

import org.jspecify.annotations.NullMarked;
