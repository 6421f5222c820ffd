/// Ordinary blocking Java, run deterministically. Start with [Carrier], which runs the threads of
/// one simulation, one at a time.
///
/// An agent, attached at the first run, patches the JDK in place: the methods of [ThreadHooks],
/// [SourceHooks] and [OutsideHooks] say where. They act on a carrier only, so the rest of the JVM
/// behaves as before. This package knows nothing of nodes or of the event queue: a [Home] supplies
/// time, order and randomness.
///
/// Invariant: this package never changes what a thread outside a run does.
@NullMarked
package dev.dcore.sim.threads;

import org.jspecify.annotations.NullMarked;
