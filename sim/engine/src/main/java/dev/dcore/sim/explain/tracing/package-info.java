/// Records the spans of a program while its failure is replayed. Start with [Tracer]; [Waits]
/// describes a hang.
///
/// Invariant: this package never changes a run, so a traced run has the same trace hash.
@NullMarked
package dev.dcore.sim.explain.tracing;

import org.jspecify.annotations.NullMarked;
