/// Access to the JVM's internals: instrumentation, private members, raw memory, monitors and class
/// files. Start with [Agent].
///
/// Invariant: this package never depends on a simulation's state or on the simulator's JDK patches.
@NullMarked
package dev.dcore.sim.threads.agent;

import org.jspecify.annotations.NullMarked;
