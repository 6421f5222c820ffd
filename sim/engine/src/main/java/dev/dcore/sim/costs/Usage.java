package dev.dcore.sim.costs;

import dev.dcore.kernel.annotations.Internal;

/// The utilization of one resource of a simulated machine.
///
/// @param machine the machine's index in the simulation
/// @param share the fraction of the time that the resource was busy, from 0 to 1
@Internal
public record Usage(int machine, Resource resource, double share) {
  /// The resources that work may have to wait for.
  public enum Resource {
    PROCESSOR,
    /// The outgoing bandwidth.
    NETWORK,
    /// The disk, which counts as busy during a sync. Queued syncs are merged into one, so a disk
    /// that is always busy adds latency but need not limit throughput.
    DISK
  }
}
