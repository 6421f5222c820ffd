/// Runs real nodes and processes on simulated machines. Start with [World], which holds the state
/// of one run. Each time that a [Machine] starts its process, it creates an [Incarnation], which
/// represents that process until it ends. The program's `main` has an incarnation too.
///
/// Invariant: this package never assembles a node: it supplies clocks, sockets and disks, and
/// `NodeBuilder` does the rest.
@NullMarked
package dev.dcore.sim.machines;

import org.jspecify.annotations.NullMarked;

// Design decisions for users' programs
//
// - Sockets are simulated at the system calls. Their states, options and exceptions remain the
//   JDK's own. The price is a dependence on one JDK's internals.
// - A `ForkJoinPool` runs the JDK's code on simulated workers. A thread for each task would hide
//   starvation.
// - Stores to a memory map are found by comparing it with its file. A hook would slow down every
//   buffer, and miss stores through raw addresses.
// - A machine's files are an overlay on the real ones. An empty file system would need a list of
//   what to copy in, and a simulated directory would let other writes escape.
// - Each start of a process has a class loader. Separate JVMs could not share a scheduler cheaply.
// - Later runs reuse those loaders, and run the static initializers again as ordinary methods.
//   Loading and compiling cost more than a run. A snapshot of the fields would make a seed depend
//   on earlier ones, because initializers draw random numbers and start threads.
// - A loader is discarded if a reset could miss state. A held class monitor, a dynamic language's
//   call sites, or a JDBC driver that `main` has registered then costs time, but cannot change a
//   verdict.
// - A lock that a thread outside the run holds is awaited in real time. Runs share loggers and
//   caches, and must not notice each other.
// - PostgreSQL is the real server, and one backend runs at a time. H2 allows write skew under
//   `SERIALIZABLE`. A commit wakes several waiters, which would race inside the server.
// - PostgreSQL's user `test` is no superuser. A superuser bypasses the grants and row security that
//   tests check.
// - A small C library, compiled at first use, is preloaded into that server. `SIGSTOP` with
//   libfaketime would need polling, is unsafe in signal handlers, and leaves random numbers and
//   process ids real.
// - The JDK has no preemption points. Its caches make a JVM's first run differ from later ones, so
//   they would not replay.
// - Identity hashes follow the seed. The JVM's option for constant hashes needs a flag, makes large
//   tables slow, and tries only one order.
