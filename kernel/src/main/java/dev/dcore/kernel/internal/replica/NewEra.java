package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.internal.replica.restore.EraClock;

/// Chooses the log index (*position*) at which a store resumes after it is restored from a backup.
/// Each restore begins a new *era*.
///
/// The store's revisions are log indexes, and the old store may have issued more revisions after
/// the backup was taken. To avoid issuing those again, the index jumps ahead to a value derived
/// from the wall clock (`EraClock`). It jumps further if the store has already passed that value,
/// or if the operator asks for a higher one.
///
/// @param clockMicros the time of the restore in microseconds since 1970, or 0 if no clock is used
/// @param positionMin the minimum position that the operator requested, or 0 if there is no minimum
public record NewEra(long clockMicros, long positionMin) {
  /// @throws IllegalArgumentException if `positionMin` is out of range
  public NewEra {
    if (positionMin < 0 || positionMin > EraClock.POSITION_MAX) {
      throw new IllegalArgumentException(
          "the minimum revision must be 0 to " + EraClock.POSITION_MAX + ", not " + positionMin);
    }
  }

  /// Returns the log index at which the restored store resumes.
  ///
  /// @param highestKnownIndex the highest log index found in the backup or in the replica data that
  ///   the backup replaces
  long position(long highestKnownIndex) {
    return Math.max(positionMin, EraClock.position(clockMicros, highestKnownIndex));
  }
}
