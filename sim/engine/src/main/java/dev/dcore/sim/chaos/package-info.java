/// Injects random faults that the seed determines. Start with [FaultSchedule].
///
/// Invariant: this package never lets two faults share a random stream, so removing one fault does
/// not change the others.
@NullMarked
package dev.dcore.sim.chaos;

import org.jspecify.annotations.NullMarked;
