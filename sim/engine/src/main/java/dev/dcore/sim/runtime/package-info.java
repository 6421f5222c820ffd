/// The core of the simulator: a run, its processes and their clocks. Start with [Simulation].
///
/// Invariant: this package never runs a protocol in isolation. Each process is a whole node on the
/// production runtime.
@NullMarked
package dev.dcore.sim.runtime;

import org.jspecify.annotations.NullMarked;
