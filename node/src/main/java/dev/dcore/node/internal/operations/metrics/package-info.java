/// Publishes a node's metrics to a Micrometer registry. Start with [NodeMeters].
///
/// Invariant: this package never blocks indefinitely, even if the node hangs.
@NullMarked
package dev.dcore.node.internal.operations.metrics;

import org.jspecify.annotations.NullMarked;
