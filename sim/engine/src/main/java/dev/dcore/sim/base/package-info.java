/// Warnings, properties and bits of text that the engine and its tools share.
///
/// Invariant: this package never affects what happens in a run.
@NullMarked
package dev.dcore.sim.base;

import org.jspecify.annotations.NullMarked;
