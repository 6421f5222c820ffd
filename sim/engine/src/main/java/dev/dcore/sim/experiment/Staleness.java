package dev.dcore.sim.experiment;

import dev.dcore.kernel.annotations.Internal;

/// How far the history of a load test is from being linearizable.
///
/// A read is *stale* if its value had been replaced before the read began: a later write had
/// returned, or a read had returned that write's value. Its *age* is the time since then. Of two
/// writes that overlap, the later is the one that a client saw later.
///
/// @param violation why the history is not linearizable, or empty
/// @param share the fraction of the measured reads that are stale; NaN without reads
/// @param ageMillis the ages of the stale reads
@Internal
public record Staleness(String violation, double share, Measurement.Latency ageMillis) {}
