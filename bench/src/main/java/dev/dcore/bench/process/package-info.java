/// Launches the built product and its simulator as child processes for the benchmarks. Start with
/// [Dcore].
///
/// Invariant: this package never writes outside the benchmark's scratch directory.
@NullMarked
package dev.dcore.bench.process;

import org.jspecify.annotations.NullMarked;
