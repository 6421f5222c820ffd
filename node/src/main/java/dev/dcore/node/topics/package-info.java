/// The one reader of kept topics, for members, clients and commands. Start with [TopicFollower].
///
/// Invariant: this package never calls a handler when another reader may have taken its place.
@NullMarked
package dev.dcore.node.topics;

import org.jspecify.annotations.NullMarked;
