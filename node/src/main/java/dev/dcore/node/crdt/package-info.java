/// Replicated data types for members, clients and commands. Start with [ReplicatedObject], which
/// all public handles use; it reaches a replica through a [CrdtPort].
///
/// Invariant: this package never runs a user's codec, listener or merge on the node's loop.
@NullMarked
package dev.dcore.node.crdt;

import org.jspecify.annotations.NullMarked;
