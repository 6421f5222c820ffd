/// Durable topics, implemented as a state machine that every replicated store runs alongside its
/// keys and values. Start with [TopicMachine].
///
/// Invariant: this package never advances a subscriber past an unprocessed message, unless a limit
/// that the owner set has removed the message, or a client moves the subscriber or skips it.
@NullMarked
package dev.dcore.kernel.internal.store.topic;

import org.jspecify.annotations.NullMarked;
