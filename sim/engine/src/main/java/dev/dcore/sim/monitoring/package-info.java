/// Hashes the events of a simulated run, so that two runs can be compared. Start with [TraceHash].
///
/// Invariant: this package never depends on the iteration order of a hash table.
@NullMarked
package dev.dcore.sim.monitoring;

import org.jspecify.annotations.NullMarked;
