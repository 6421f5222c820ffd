/// Annotations that state the intended audience of a type. Every exported type is marked [Api],
/// [ExtensionPoint] or [Internal].
///
/// Invariant: this package never depends on another package, so every package can use it.
@NullMarked
package dev.dcore.kernel.annotations;

import org.jspecify.annotations.NullMarked;
