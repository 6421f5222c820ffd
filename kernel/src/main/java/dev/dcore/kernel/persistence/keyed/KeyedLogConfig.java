package dev.dcore.kernel.persistence.keyed;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.persistence.compaction.Patching;
import org.jspecify.annotations.Nullable;

/// Settings of a [KeyedLog], the on-disk part of an LSM tree.
///
/// @param segmentBytesMax the target size of the segment files above level 0. Once a segment has
///   reached this size, the next key starts a new one
/// @param compactionBytesPerSecond the rate limit for the reads and writes of compactions
/// @param patching how patches (partial updates) are applied to values; null if the log has no
///   patches or should store them unchanged
@Api
public record KeyedLogConfig(
    long segmentBytesMax, long compactionBytesPerSecond, @Nullable Patching patching) {
  /// The defaults. Segments are large enough to amortise a seek, and compaction uses half the
  /// bandwidth of a slow disk, leaving the rest for other work.
  public static final KeyedLogConfig DEFAULT = new KeyedLogConfig(4 << 20, 32 << 20, null);

  public KeyedLogConfig {
    Invariant.require(segmentBytesMax > 0, "segmentBytesMax must be positive");
    Invariant.require(compactionBytesPerSecond > 0, "compactionBytesPerSecond must be positive");
  }
}
