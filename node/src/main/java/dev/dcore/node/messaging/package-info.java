/// Messages between the programs of members: sends, requests, streams of answers, topics that keep
/// nothing, and reliable channels. Start with [dev.dcore.node.messaging.MessageBus], which is
/// behind the public [dev.dcore.node.Messages].
///
/// Invariant: this package never runs a handler or a codec on the node's loop, and never reorders
/// the messages of one sender unless their name is handled as unordered.
@NullMarked
package dev.dcore.node.messaging;

import org.jspecify.annotations.NullMarked;
