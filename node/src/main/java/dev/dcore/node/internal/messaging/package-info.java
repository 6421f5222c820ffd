/// Messaging between the members' programs: one-way messages, requests, streamed responses,
/// non-durable topics, and reliable channels. Start with
/// [dev.dcore.node.internal.messaging.MessageBus], which implements the public
/// [dev.dcore.node.Messages].
///
/// Invariant: this package never runs a handler or a codec on the node's event loop, and never
/// reorders one sender's messages unless their handler is registered as unordered.
@NullMarked
package dev.dcore.node.internal.messaging;

import org.jspecify.annotations.NullMarked;
