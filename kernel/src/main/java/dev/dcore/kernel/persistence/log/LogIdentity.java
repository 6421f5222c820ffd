package dev.dcore.kernel.persistence.log;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Invariant;
import java.nio.charset.StandardCharsets;

/// Identifies the log that a file belongs to, so that a file copied from another log is detected.
///
/// @param high together with `low`, a unique 128-bit id
/// @param cluster the cluster whose node keeps the log; may be empty
@Internal
public record LogIdentity(long high, long low, String cluster) {
  /// The maximum length of the cluster name in UTF-8 bytes. The name has a fixed-size field in the
  /// segment header.
  public static final int CLUSTER_BYTES_MAX = 62;

  public LogIdentity {
    Invariant.check(
        cluster.getBytes(StandardCharsets.UTF_8).length <= CLUSTER_BYTES_MAX,
        "the cluster name must have at most " + CLUSTER_BYTES_MAX + " bytes");
  }

  /// Returns the 64-bit digest of the id that each batch header carries.
  public long tag() {
    return high ^ Long.rotateLeft(low, 1);
  }

  public String text() {
    return String.format("%016x%016x", high, low) + (cluster.isEmpty() ? "" : " of " + cluster);
  }
}
