/// The building blocks of scenarios, named as in Jepsen: a [Workload] sends requests to a cluster,
/// a [Nemesis] injects faults, and a [Checker] verifies the outcome. Start with [Scenario], which
/// combines them. The built-in scenarios use the same parts.
///
/// Invariant: this package never uses one random stream for two time slots of a nemesis. When a
/// failing run is minimized, one fault can therefore be removed without changing the others.
@NullMarked
package dev.dcore.sim.scenario;

import org.jspecify.annotations.NullMarked;
