/// Generates the benchmark tables in `docs/reference/benchmarks.md` and the README. Start with
/// [BenchmarkPages].
///
/// Invariant: this package never runs a benchmark. Its output depends only on the saved results.
@NullMarked
package dev.dcore.bench.page;

import org.jspecify.annotations.NullMarked;
