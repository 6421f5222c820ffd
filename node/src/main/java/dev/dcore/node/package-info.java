/// The public API of a cluster. Start with [Dcore], the interface that both a [Node] and a client
/// implement. It provides the key-value store, locks, queues and the other features.
///
/// Invariant: this package never runs a handler or a listener on the node's event loop, and never
/// lets a slow consumer fill the heap. Only state machines, protocols and tracers run on the loop.
@NullMarked
package dev.dcore.node;

import org.jspecify.annotations.NullMarked;
