/// Gives each simulated process its own view of the JVM: clocks, randomness, properties, static
/// fields, output and exit. Start with [Jvm] and [JdkStatics].
///
/// Invariant: this package never changes what a thread outside a simulation sees, except for the
/// identity hashes of classes and enum constants.
@NullMarked
package dev.dcore.sim.threads.jvm;

import org.jspecify.annotations.NullMarked;
