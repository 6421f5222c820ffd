/// Runs real nodes and processes on simulated machines. Start with [World], which holds the state
/// of one run. Each time that a [Machine] starts its process, it creates an [Incarnation], which
/// represents that process until it ends. The program's `main` has an incarnation too.
///
/// Invariant: this package never assembles a node: it supplies clocks, sockets and disks, and
/// `NodeBuilder` does the rest.
@NullMarked
package dev.dcore.sim.machines;

import org.jspecify.annotations.NullMarked;
