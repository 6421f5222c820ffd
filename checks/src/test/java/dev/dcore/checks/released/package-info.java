/// Compatibility tests: the stored data of every release opens, and agents of the latest release
/// can be replaced one at a time. Start with [ReleasedDataIT].
///
/// Invariant: every recording was written by the released commit and is never regenerated.
@NullMarked
package dev.dcore.checks.released;

import org.jspecify.annotations.NullMarked;
