/// Derives a failure detector's configuration from an operator's requirements. Formulas from the
/// literature predict detection time, false positives and bandwidth, and yield the cheapest
/// configuration that meets the requirements. Start with [Forecast], then [Requirements].
///
/// Invariant: this package only computes; nothing here is part of a running node.
@NullMarked
package dev.dcore.kernel.cluster.planning;

import org.jspecify.annotations.NullMarked;
