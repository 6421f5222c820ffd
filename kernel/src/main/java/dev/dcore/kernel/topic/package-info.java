/// Durable topics, implemented as a state machine that every replicated store runs alongside its
/// keys and values. Start with [TopicMachine].
///
/// Invariant: this package never advances a subscriber past an unprocessed message, unless the
/// message has been deleted or a client explicitly moves the subscriber or skips the message.
@NullMarked
package dev.dcore.kernel.topic;

import org.jspecify.annotations.NullMarked;
