/// Measures the CPU time and memory that `dcore sim run` needs per seed of a large program, in this
/// build and in the last release. Start with [SeedCosts]. [JUnitSeeds] measures a small test, and
/// [FailureRates] how often a seed finds a bug.
///
/// Invariant: this package never gives the two simulators different programs.
@NullMarked
package dev.dcore.bench.seeds;

import org.jspecify.annotations.NullMarked;
