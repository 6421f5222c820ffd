/// Runs ordinary blocking Java code deterministically. Start with [Carrier], the real thread that
/// runs the threads of one simulation, one at a time.
///
/// Before the first simulation, a Java agent patches JDK methods to call *hooks*, which are static
/// methods in this package. A hook's [dev.dcore.sim.threads.patching.Patch] annotation names the
/// methods that it intercepts. Hooks act only on simulated threads, so the rest of the JVM behaves
/// as before.
///
/// This package schedules threads; the subpackages `classes` and `jvm` build on it. It does not
/// depend on nodes or on the event queue. It gets time, scheduling and randomness through the
/// [Home] interface, which represents a thread's process.
///
/// Invariant: this package never changes the behavior of a thread outside a simulation.
@NullMarked
package dev.dcore.sim.threads;

import org.jspecify.annotations.NullMarked;
