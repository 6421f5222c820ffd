/// Replicated data types (CRDTs) for members, clients and the command line. Start with
/// [ReplicatedObject], on which the public types, such as counters and maps, are built. It accesses
/// a replica through a [CrdtPort].
///
/// Invariant: this package never runs a user's codec, listener or merge function on the node's
/// event loop.
@NullMarked
package dev.dcore.node.internal.crdt;

import org.jspecify.annotations.NullMarked;
