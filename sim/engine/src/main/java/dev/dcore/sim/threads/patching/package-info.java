/// Rewrites class files so that they call *hooks*, the simulator's methods that intercept JDK
/// behavior. Start with [Patch], which declares where a hook runs, and [Bridge], through which the
/// JDK calls it.
///
/// Invariant: this package never depends on a simulation's state, and refers to hooks only by name
/// or by reflection.
@NullMarked
package dev.dcore.sim.threads.patching;

import org.jspecify.annotations.NullMarked;
