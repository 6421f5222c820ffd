/// Metrics, health checks and alert rules. [Metric] is the table of all metrics.
///
/// Invariant: this package never changes the node that it observes.
@NullMarked
package dev.dcore.node.internal.base.metrics;

import org.jspecify.annotations.NullMarked;
