/// Checkers for replication without a leader: [dev.dcore.sim.crdt.CrdtLaws] tests a data type, and
/// [dev.dcore.sim.crdt.ReplicaHistory] tests a protocol.
///
/// Invariant: this package never looks inside a replica. It judges only what callers observe, so it
/// applies to any implementation.
package dev.dcore.sim.crdt;
