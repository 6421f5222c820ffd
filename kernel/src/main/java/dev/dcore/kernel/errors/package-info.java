/// Error codes and exceptions that let programs tell why a call failed. Start with [ErrorCode].
///
/// Invariant: this package never depends on another, so code in any layer can attach an error code
/// to a failure.
@NullMarked
package dev.dcore.kernel.errors;

import org.jspecify.annotations.NullMarked;
