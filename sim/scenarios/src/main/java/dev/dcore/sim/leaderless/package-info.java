/// Simulations of leaderless replication. [dev.dcore.sim.leaderless.CrdtScenario] tests it under
/// faults.
///
/// Invariant: this package never reads a replica's fields. It uses only trace events and the
/// requests that an application can make.
package dev.dcore.sim.leaderless;
