/// What a seed of a large program costs in `dcore sim run`, now and in release 0.4. Start with
/// [SeedCosts].
///
/// Invariant: this package never gives the two simulators different programs.
@NullMarked
package dev.dcore.bench.seeds;

import org.jspecify.annotations.NullMarked;
