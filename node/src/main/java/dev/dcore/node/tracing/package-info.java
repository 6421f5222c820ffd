/// Explains where the time of a write went, on all replicas. Start with [TracingFeature].
///
/// Invariant: this package never delays a write: a trace is assembled after its write has ended.
@NullMarked
package dev.dcore.node.tracing;

import org.jspecify.annotations.NullMarked;
