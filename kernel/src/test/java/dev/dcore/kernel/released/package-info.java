/// Compares the current code with the recorded API of each release. The tests of every published
/// module use this package. Start with [ReleasedApi].
///
/// Invariant: this package never modifies an existing release record.
@NullMarked
package dev.dcore.kernel.released;

import org.jspecify.annotations.NullMarked;
