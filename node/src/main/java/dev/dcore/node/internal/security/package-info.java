/// The keys and certificates of a protected cluster, and the tokens of its admin API. Start at
/// [SecurityFeature].
///
/// Invariant: this package never reports a change as done before it is durable on this node. The
/// only exception is the creation of a short-lived dashboard token.
@NullMarked
package dev.dcore.node.internal.security;

import org.jspecify.annotations.NullMarked;
