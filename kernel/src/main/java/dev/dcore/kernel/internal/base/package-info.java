/// Building blocks such as timers, bytes and text. Start with [Protocol], the interface of a step
/// function.
///
/// Invariant: this package never depends on the code for clusters, messaging or storage.
@NullMarked
package dev.dcore.kernel.internal.base;

import org.jspecify.annotations.NullMarked;
