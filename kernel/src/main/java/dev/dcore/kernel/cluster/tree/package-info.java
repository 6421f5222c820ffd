/// Gives each member a few fixed partners, for news that must reach everyone over streams. A random
/// partner would cost two TLS handshakes each time. See [SpanningTree].
///
/// Invariant: this package never sends a message. Members with equal lists compute the same tree.
@NullMarked
package dev.dcore.kernel.cluster.tree;

import org.jspecify.annotations.NullMarked;
