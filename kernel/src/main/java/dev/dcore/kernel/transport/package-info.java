/// The [Address] of a node, and the encoding of records as messages. Start with [RecordCodec] and
/// [MessageTable].
///
/// Invariant: this package never interprets a message.
@NullMarked
package dev.dcore.kernel.transport;

import org.jspecify.annotations.NullMarked;
