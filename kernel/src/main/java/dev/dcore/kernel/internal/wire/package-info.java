/// The wire format, and a node's interface to the network. Start with [Frame] and [Transport].
/// [RequestMessage] carries requests between nodes, and [Envelope] lets several services use the
/// same message codes.
///
/// Invariant: this package never interprets a message.
@NullMarked
package dev.dcore.kernel.internal.wire;

import org.jspecify.annotations.NullMarked;
