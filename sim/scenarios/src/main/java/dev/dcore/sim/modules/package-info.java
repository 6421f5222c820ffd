/// Lets a modular project treat the simulator's two modules as one.
///
/// Invariant: this package never opens what a project has not opened to `dev.dcore.sim`.
@NullMarked
package dev.dcore.sim.modules;

import org.jspecify.annotations.NullMarked;
