/// Backward compatibility tests: the programs, commands and stored data of a released commit work
/// with the current code. Start with [ReleasedDataIT].
///
/// Invariant: every recording was written by the released commit and is never regenerated.
@NullMarked
package dev.dcore.checks.released;

import org.jspecify.annotations.NullMarked;
