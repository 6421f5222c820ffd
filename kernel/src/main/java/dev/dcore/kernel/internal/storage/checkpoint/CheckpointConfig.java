package dev.dcore.kernel.internal.storage.checkpoint;

import dev.dcore.kernel.internal.base.Invariant;

/// Settings of [Checkpoints]. A checkpoint stores the state in *chunks*, each holding one key
/// range.
///
/// @param keptMax the number of checkpoints to retain
/// @param chunkBytes the target size of a chunk. A chunk is closed as soon as it reaches or exceeds
///   this size
/// @param syncBytes the number of bytes written between two syncs of the data file
/// @param bulkFactor what both sizes are multiplied by after the whole state was replaced, as by a
///   leader's snapshot. The log then waits for the checkpoints, so only their throughput matters
public record CheckpointConfig(int keptMax, int chunkBytes, int syncBytes, int bulkFactor) {
  /// Minimum number of retained checkpoints. Recovery needs a second one to fall back on.
  public static final int KEPT_MIN = 2;

  /// The defaults. Chunks are small for two reasons: encoding a chunk blocks the event loop (for
  /// about 200 µs at this size), and a whole chunk is rewritten when any of its keys changes.
  ///
  /// `syncBytes` is small because large syncs delay the log's syncs on the same device. In one
  /// measurement, making it eight times larger doubled the p99 latency of appends, and made the
  /// checkpoint only 10 % faster.
  public static final CheckpointConfig DEFAULT =
      new CheckpointConfig(KEPT_MIN, 256 << 10, 512 << 10, 8);

  public CheckpointConfig {
    Invariant.check(
        keptMax >= KEPT_MIN,
        "keptMax must be at least 2, in case the newest checkpoint is damaged");
    Invariant.check(chunkBytes > 0 && syncBytes > 0, "chunkBytes and syncBytes must be positive");
    Invariant.check(bulkFactor > 0, "bulkFactor must be positive");
  }

  /// Returns the settings for a state that was replaced.
  CheckpointConfig inBulk() {
    return new CheckpointConfig(keptMax, chunkBytes * bulkFactor, syncBytes * bulkFactor, 1);
  }

  /// Returns the size below which an unchanged chunk is merged into an adjacent chunk that is being
  /// rewritten.
  int smallBytes() {
    return chunkBytes / 4;
  }
}
