/// The replicated store: a node's replica, its keys and values, and the port on which queues,
/// topics and state machines stand. Start with [StoreFeature], then [Replica].
///
/// Invariant: this package never reports a write as rejected when it may have taken effect.
@NullMarked
package dev.dcore.node.store;

import org.jspecify.annotations.NullMarked;
