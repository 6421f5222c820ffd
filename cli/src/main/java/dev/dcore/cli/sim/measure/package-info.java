/// Implements `dcore sim measure`, which compares protocols under load. Start with
/// [MeasureCommand].
///
/// Invariant: this package never takes a latency or a throughput from the real clock.
@NullMarked
package dev.dcore.cli.sim.measure;

import org.jspecify.annotations.NullMarked;
