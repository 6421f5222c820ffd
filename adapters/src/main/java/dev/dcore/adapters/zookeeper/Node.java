package dev.dcore.adapters.zookeeper;

import org.apache.zookeeper.data.Stat;

/// A node as it was read.
///
/// @param lease the lease of a key that is bound to one ([LeasedKeys]), else 0
record Node(byte[] data, Stat stat, long lease) {}
