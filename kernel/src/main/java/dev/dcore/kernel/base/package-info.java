/// General-purpose building blocks, such as seeded randomness and timers. Start with [Protocol],
/// the interface of deterministic state machines, and [Choices], their source of randomness.
///
/// Invariant: this package never depends on the code for clusters, messaging or storage.
@NullMarked
package dev.dcore.kernel.base;

import org.jspecify.annotations.NullMarked;
