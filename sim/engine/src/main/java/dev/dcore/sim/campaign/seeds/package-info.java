/// Selects and schedules the seeds of a campaign, whatever they run. Start with [SeedRunner].
/// [SeedProperties] and [Shard] select seeds; [Origin] and [FirstFailures] report failures.
///
/// Invariant: this package never affects what happens in a run.
@NullMarked
package dev.dcore.sim.campaign.seeds;

import org.jspecify.annotations.NullMarked;
