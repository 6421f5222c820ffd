/// Compares our locks with Curator's. Start with [PublishedLocks].
///
/// Invariant: this package never compares clients under different loads.
@NullMarked
package dev.dcore.bench.coordination;

import org.jspecify.annotations.NullMarked;
