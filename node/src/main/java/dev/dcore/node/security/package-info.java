/// The keys and certificates of a protected cluster, and the tokens of its admin API. Start at
/// [SecurityFeature].
///
/// Invariant: this package never reports a change as done before it is durable on this node.
@NullMarked
package dev.dcore.node.security;

import org.jspecify.annotations.NullMarked;
