/// Connects the JDK to the engine's hooks, once per JVM. Start with [Installation].
///
/// Invariant: this package never lets a run start on a JDK that lacks an essential patch.
@NullMarked
package dev.dcore.sim.threads.install;

import org.jspecify.annotations.NullMarked;
