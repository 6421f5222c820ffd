/// Runs your own services and state machines on simulated nodes, under faults. Start with
/// [dev.dcore.sim.service.SimulatedCluster].
///
/// Invariant: this package never touches a service except through its node.
package dev.dcore.sim.service;
