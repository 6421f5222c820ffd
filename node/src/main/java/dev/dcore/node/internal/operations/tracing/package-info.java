/// Traces writes across all replicas, to break down their latency. Start with [TracingFeature].
///
/// Invariant: this package never delays a write. A trace is assembled only after its write has
/// completed.
@NullMarked
package dev.dcore.node.internal.operations.tracing;

import org.jspecify.annotations.NullMarked;
