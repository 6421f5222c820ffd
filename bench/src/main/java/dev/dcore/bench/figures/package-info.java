/// Measurement, statistics and reports that all benchmarks share. A "figure" is a measured
/// quantity, and a [Row] holds its result. Start with [Row].
///
/// Invariant: a result that has an error never counts as meeting its performance target.
@NullMarked
package dev.dcore.bench.figures;

import org.jspecify.annotations.NullMarked;
