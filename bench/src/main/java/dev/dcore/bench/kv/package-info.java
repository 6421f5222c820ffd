/// Replicated stores of keys and values, and queues of jobs, as real processes, ours and others',
/// and the process that loads each of them in the same way. Start with [Kv], then [KvSystem].
///
/// Invariant: this package never measures two systems with different loads, nor two stores with
/// different durability: each answers a write after a majority has synced it. The other queues
/// promise less than ours, and the report says what.
@NullMarked
package dev.dcore.bench.kv;

import org.jspecify.annotations.NullMarked;
