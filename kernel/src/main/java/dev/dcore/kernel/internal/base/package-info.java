/// Building blocks such as assertions ([Invariant]), timers, bytes and text.
///
/// Invariant: this package never depends on the code for clusters, messaging or storage.
@NullMarked
package dev.dcore.kernel.internal.base;

import org.jspecify.annotations.NullMarked;
