/// The cost model for messages and disk syncs in simulated performance measurements. [Costs]
/// describes the machines and their [Regions], and [Hardware] keeps the queues of one run.
///
/// Invariant: this package never schedules an event. It only computes completion times.
@NullMarked
package dev.dcore.sim.costs;

import org.jspecify.annotations.NullMarked;
