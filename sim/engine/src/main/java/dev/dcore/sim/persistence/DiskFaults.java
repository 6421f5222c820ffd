package dev.dcore.sim.persistence;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Invariant;
import java.time.Duration;

/// The fault probabilities of a [SimDisk], per operation.
///
/// @param readFails the probability that a read or listing fails. A retry may succeed
/// @param writeFails the probability that a modifying operation fails. A failed write may be partly
///   applied
/// @param syncFails the probability that the sync of a file or directory fails. After a failed file
///   sync, some writes never become durable, although they stay readable until a power loss. A
///   failed directory sync leaves its changes for the next sync
/// @param stalls the probability that an operation is delayed by [#STALL]
/// @param misdirected the probability that a sync writes one of its sectors to the wrong place
/// @param rots the probability that a sync flips one bit of durable data
@Internal
public record DiskFaults(
    double readFails,
    double writeFails,
    double syncFails,
    double stalls,
    double misdirected,
    double rots) {
  /// The length of a stall: long enough for a caller to time out or to fill its queues.
  public static final Duration STALL = Duration.ofSeconds(2);

  /// No faults other than the effects of crashes.
  public static final DiskFaults NONE = new DiskFaults(0, 0, 0, 0, 0, 0);

  public DiskFaults {
    for (double each : new double[] {readFails, writeFails, syncFails, stalls, misdirected, rots}) {
      Invariant.check(each >= 0 && each <= 1, "a probability must be between 0 and 1");
    }
  }

  /// Returns faults in which every read, write and sync fails with this probability.
  public static DiskFaults failing(double probability) {
    return new DiskFaults(probability, probability, probability, 0, 0, 0);
  }

  public DiskFaults withStalls(double probability) {
    return new DiskFaults(readFails, writeFails, syncFails, probability, misdirected, rots);
  }
}
