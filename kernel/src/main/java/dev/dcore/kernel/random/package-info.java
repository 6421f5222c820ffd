/// Seeded randomness, which the simulator can record, replay and shrink. Start with [Choices].
///
/// Invariant: this package never makes a draw that has no label.
@NullMarked
package dev.dcore.kernel.random;

import org.jspecify.annotations.NullMarked;
