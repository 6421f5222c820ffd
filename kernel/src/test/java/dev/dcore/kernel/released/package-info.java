/// Compares today's code with the records of the releases, for the tests of every published module.
/// Start with [ReleasedApi].
///
/// Invariant: this package never changes a record that exists.
@NullMarked
package dev.dcore.kernel.released;

import org.jspecify.annotations.NullMarked;
