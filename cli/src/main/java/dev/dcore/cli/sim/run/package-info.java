/// Implements `dcore sim run` and `dcore sim merge`. Start with [RunCommand].
///
/// Invariant: this package never judges a run itself, so a test gets the same verdict.
@NullMarked
package dev.dcore.cli.sim.run;

import org.jspecify.annotations.NullMarked;
