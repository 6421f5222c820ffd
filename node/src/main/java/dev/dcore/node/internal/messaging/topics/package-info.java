/// Durable topics, and the reader loop that members, clients and CLI commands share. Start with
/// [TopicFollower], which reaches its topic through a [TopicPort].
///
/// Invariant: this package never calls a handler once another reader may have taken over.
@NullMarked
package dev.dcore.node.internal.messaging.topics;

import org.jspecify.annotations.NullMarked;
