/// A node's metrics for Micrometer: [NodeMetrics].
///
/// Invariant: this package never changes the node that it observes.
@NullMarked
package dev.dcore.node.monitoring;

import org.jspecify.annotations.NullMarked;
