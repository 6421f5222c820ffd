/// Measurement, statistics and reports that all benchmarks share. A "figure" is a measured
/// quantity, and a [Row] holds its result. Start with [Row].
///
/// Invariant: a row has a value or an error.
@NullMarked
package dev.dcore.bench.figures;

import org.jspecify.annotations.NullMarked;
