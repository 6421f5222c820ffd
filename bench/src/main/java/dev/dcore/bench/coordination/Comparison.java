package dev.dcore.bench.coordination;

import dev.dcore.bench.figures.Figure;

/// Compares two clients under the same load. The report shows the ratio of their results.
///
/// @param subject the client in the numerator
/// @param baseline the client in the denominator
/// @param target the goal for the ratio: a maximum if the load measures a time, otherwise a minimum
record Comparison(Load load, Access subject, Access baseline, double target) {
  Figure figure() {
    return load.ratio(load.title() + ": " + subject.title() + " ÷ " + baseline.title(), target);
  }
}
