/// Implements `dcore sim check`, which model-checks a protocol. Start with [CheckCommand].
///
/// Invariant: this package never gives the verdict `pass` to a search that was cut short.
@NullMarked
package dev.dcore.cli.sim.check;

import org.jspecify.annotations.NullMarked;
