/// Durable topics, and their one reader, for members, clients and commands. Start with
/// [TopicFollower]; it reaches its topic through a [TopicPort].
///
/// Invariant: this package never calls a handler when another reader may have taken its place.
@NullMarked
package dev.dcore.node.topics;

import org.jspecify.annotations.NullMarked;
