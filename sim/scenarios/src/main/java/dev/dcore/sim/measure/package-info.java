/// Measures cluster membership in virtual time: bootstrap time and traffic. Start with
/// [MeasuredCluster].
///
/// Invariant: this package never checks correctness or inspects a protocol's state. It only counts
/// what nodes deliver and send.
@NullMarked
package dev.dcore.sim.measure;

import org.jspecify.annotations.NullMarked;
