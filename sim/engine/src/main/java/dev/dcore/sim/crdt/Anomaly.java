package dev.dcore.sim.crdt;

import dev.dcore.kernel.annotations.Api;
import java.util.Locale;

/// A consistency violation that [ReplicaHistory] found: a read or a final state that the recorded
/// updates cannot explain.
///
/// @param description a message that names the key, the value, and the session or replica involved
@Api
public record Anomaly(Kind kind, String description) {
  /// The property that is violated.
  public enum Kind {
    /// The final states of two replicas differ.
    DIVERGENCE,
    /// An acknowledged value is missing from the final state, although no update could have
    /// superseded it.
    LOST_UPDATE,
    /// A value is present in the final state, although an acknowledged update superseded it.
    RESURRECTION,
    /// A value was read that was never written, or whose write was rejected.
    PHANTOM,
    /// See [SessionGuarantee#READ_YOUR_WRITES].
    READ_YOUR_WRITES,
    /// See [SessionGuarantee#MONOTONIC_READS].
    MONOTONIC_READS,
    /// See [SessionGuarantee#MONOTONIC_WRITES].
    MONOTONIC_WRITES,
    /// See [SessionGuarantee#WRITES_FOLLOW_READS].
    WRITES_FOLLOW_READS
  }

  @Override
  public String toString() {
    return kind.name().toLowerCase(Locale.ROOT).replace('_', ' ') + ": " + description;
  }
}
