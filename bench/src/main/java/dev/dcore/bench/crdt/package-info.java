/// Replicated data types on real processes, ours and those of Pekko Distributed Data, under the
/// same load. Start with [Crdt], then [Replica].
///
/// Invariant: this package never reports a figure as valid unless all members ended with the same
/// data.
@NullMarked
package dev.dcore.bench.crdt;

import org.jspecify.annotations.NullMarked;
