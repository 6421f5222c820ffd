/// What the simulator commands print and write. Start with [SimReport].
///
/// Invariant: this package never runs a simulation.
@NullMarked
package dev.dcore.cli.sim.reports;

import org.jspecify.annotations.NullMarked;
