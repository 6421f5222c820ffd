/// Compares our messaging between two processes with that of other systems. Start with [Messaging],
/// then [Link].
///
/// Invariant: this package never varies the message size or the number of messages in flight
/// between the systems that it compares.
@NullMarked
package dev.dcore.bench.messaging;

import org.jspecify.annotations.NullMarked;
