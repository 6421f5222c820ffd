/// Durable delivery: the sender keeps each message until the receiver has handled it, even if both
/// crash. Start with [Courier].
///
/// Invariant: this package never acknowledges a message before its handling is durably recorded.
@NullMarked
package dev.dcore.kernel.internal.protocols.channels;

import org.jspecify.annotations.NullMarked;
