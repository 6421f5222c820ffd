/// Simulations of replication without a leader. [dev.dcore.sim.leaderless.CrdtScenario] tests it
/// under faults, and [dev.dcore.sim.leaderless.CrdtSpread] measures it.
///
/// Invariant: this package never reads a replica's fields. It asks the questions that an
/// application asks, and follows the trace.
package dev.dcore.sim.leaderless;
