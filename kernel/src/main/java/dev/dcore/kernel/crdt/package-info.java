/// Building blocks for replication without a leader: logical clocks and conflict-free replicated
/// data types. They can be used without running a node. Start with [dev.dcore.kernel.crdt.Dot] and
/// [dev.dcore.kernel.crdt.VersionVector], or with [dev.dcore.kernel.crdt.Crdt] to define your own
/// type.
///
/// Invariant: this package never sends or stores anything. It reads the time only from a clock that
/// the caller supplies.
package dev.dcore.kernel.crdt;
