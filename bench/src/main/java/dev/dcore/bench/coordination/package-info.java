/// Benchmarks our locks, elections, watches and key-value operations against those of other
/// systems. Start with [Coordination], then [Access].
///
/// Invariant: this package never compares clients under different loads, nor reads with different
/// guarantees.
@NullMarked
package dev.dcore.bench.coordination;

import org.jspecify.annotations.NullMarked;
