/// Building blocks for replication without a leader: logical clocks and conflict-free replicated
/// data types. They need no node. Start with [dev.dcore.kernel.crdt.Dot] and
/// [dev.dcore.kernel.crdt.VersionVector], or with [dev.dcore.kernel.crdt.Crdt] for a type of your
/// own.
///
/// Invariant: this package never sends or stores anything, and reads only a clock that it is given.
package dev.dcore.kernel.crdt;
