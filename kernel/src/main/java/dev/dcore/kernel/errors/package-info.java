/// Why a call failed, in a form that programs can branch on. Start with [ErrorCode].
///
/// Invariant: this package never depends on another, so that every refusal can carry a code from
/// its origin.
@NullMarked
package dev.dcore.kernel.errors;

import org.jspecify.annotations.NullMarked;
