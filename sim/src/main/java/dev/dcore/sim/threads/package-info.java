/// Runs ordinary blocking Java code deterministically. Start with [Carrier], the real thread that
/// runs the threads of one simulation, one at a time.
///
/// Before the first simulation, a Java agent patches JDK methods to call *hooks*, which are static
/// methods in this package. A hook's [dev.dcore.sim.threads.patching.Patch] annotation names the
/// methods that it intercepts. Hooks act only on simulated threads, so the rest of the JVM behaves
/// as before.
///
/// [Jvm] and [JdkStatics] isolate simulated processes from each other. This package does not depend
/// on nodes or on the event queue. It gets time, scheduling and randomness through the [Home]
/// interface, which represents a thread's process.
///
/// Invariant: this package never changes the behavior of a thread outside a simulation, except for
/// the identity hashes of classes and enum constants.
@NullMarked
package dev.dcore.sim.threads;

import org.jspecify.annotations.NullMarked;
