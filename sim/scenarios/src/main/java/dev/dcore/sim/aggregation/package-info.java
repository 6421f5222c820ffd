/// Checks and measures cluster-wide aggregation on complete simulated nodes. Start at
/// [dev.dcore.sim.aggregation.AggregateScenario].
///
/// Invariant: this package never uses the protocol's own code to compute an expected result.
package dev.dcore.sim.aggregation;
