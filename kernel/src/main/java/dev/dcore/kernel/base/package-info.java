/// What deterministic code is made of. A [Protocol] is a step function that emits [Effects], and
/// [Choices] is seeded randomness, which the simulator can record, replay and shrink.
///
/// Invariant: this package never makes a draw that has no label.
@NullMarked
package dev.dcore.kernel.base;

import org.jspecify.annotations.NullMarked;
