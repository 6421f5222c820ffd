/// Ordinary programs, with whole nodes, in the simulator. Start with [Simulated].
///
/// Invariant: this package never lets a thread of a run take a step after its verdict is known,
/// except to unwind.
@NullMarked
package dev.dcore.sim.program;

import org.jspecify.annotations.NullMarked;
