/// The API for running ordinary Java programs and whole nodes in the simulator. Start with
/// [Simulated].
///
/// Invariant: this package never lets a thread run after the outcome of its run is known, except to
/// unwind.
@NullMarked
package dev.dcore.sim.program;

import org.jspecify.annotations.NullMarked;
