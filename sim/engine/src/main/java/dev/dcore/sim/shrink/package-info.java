/// Minimizes a failing run to the few faults and delays that cause the failure. Start with
/// [Shrink].
///
/// Invariant: this package never depends on a scenario's details. It only reruns the scenario.
@NullMarked
package dev.dcore.sim.shrink;

import org.jspecify.annotations.NullMarked;
