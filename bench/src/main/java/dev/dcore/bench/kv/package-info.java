/// Benchmarks our key-value store and job queue against other systems, using real processes. Start
/// with [Kv], then [KvSystem].
///
/// Invariant: this package never compares systems under different loads, nor stores with different
/// durability. Every store acknowledges a write only after a majority has synced it. The competing
/// queue has weaker guarantees than ours, and the manual says so.
@NullMarked
package dev.dcore.bench.kv;

import org.jspecify.annotations.NullMarked;
