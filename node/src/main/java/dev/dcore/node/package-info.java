/// The public API of a cluster. Start with [Dcore], the interface that both a [Node] and a client
/// implement. It provides the key-value store, locks, queues and the other features.
///
/// Invariant: this package never runs user code on the node's event loop, and never lets a slow
/// consumer fill the heap.
@NullMarked
package dev.dcore.node;

import org.jspecify.annotations.NullMarked;
