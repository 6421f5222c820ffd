/// Benchmarks our replicated data types against Pekko Distributed Data, using real processes and
/// the same load for both. Start with [Crdt], then [Replica].
///
/// Invariant: this package never reports a result as valid unless all members converged to the same
/// data.
@NullMarked
package dev.dcore.bench.crdt;

import org.jspecify.annotations.NullMarked;
