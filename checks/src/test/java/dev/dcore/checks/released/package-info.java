/// The released promise: programs, commands and stored data of a released commit work with today's
/// code. Start with [ReleasedApiTest].
///
/// Invariant: what is recorded here was written by the released commit, and is never written anew.
@NullMarked
package dev.dcore.checks.released;

import org.jspecify.annotations.NullMarked;
