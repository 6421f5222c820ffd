package dev.dcore.sim.persistence.log;

import static dev.dcore.sim.persistence.log.LogHistory.require;

import dev.dcore.kernel.internal.storage.log.LogEffect;
import dev.dcore.kernel.persistence.log.Recovered;
import dev.dcore.sim.persistence.DiskDamage;
import java.util.List;

/// Checks how a write-ahead log recovers from silent corruption (*rot*). During syncs, the
/// simulated disk flips bits or writes sectors to the wrong place, possibly several times. When the
/// log is reopened, one of the following must happen:
///
/// - It reports corruption at one of the damaged places.
/// - It opens normally, with all acknowledged records.
/// - It truncates itself at a damaged place, and loses acknowledged records. This is acceptable
///   only if the log could not know that they had been synced. It could know from a later intact
///   batch, because each batch records how far the log was synced.
///
/// @param rots the injected corruptions. Each has the name that its file had at the time
record RotCheck(LogHistory history, List<DiskDamage.Done> rots) {
  /// Maximum distance by which a reported offset may precede the damage. The log reports the start
  /// of the affected batch or header, and not the damaged byte.
  static final int REACH_BYTES = 8 << 10;

  /// Returns whether the file and offset that the log reported match the injected damage.
  static boolean matchesDamage(DiskDamage.Done damage, String file, long offset) {
    return file.equals(damage.file())
        && offset < damage.offset() + damage.bytes()
        && damage.offset() - offset < REACH_BYTES;
  }

  void checkCorrupt(LogEffect.Corrupt corrupt) {
    require(
        rots.stream().anyMatch(rot -> matchesDamage(rot, corrupt.file(), corrupt.offset())),
        "syncs corrupted " + rots + ", but the log reported " + corrupt);
  }

  void checkOpened(Recovered found) {
    // Nothing to check if no acknowledged record is missing, or if the log opened read-only. A
    // read-only log may omit the records that it cannot make durable.
    if (found.lastSequence() >= history.acknowledged() || !found.readOnly().isEmpty()) {
      return;
    }
    long missing = found.lastSequence() + 1;
    for (Recovered.Truncated each : found.truncated()) {
      if (each.sequence() == missing
          && rots.stream().anyMatch(rot -> matchesDamage(rot, each.file(), each.offset()))) {
        requireNoProofOfSync(each);
        history.onTailCorrupted(found);
        return;
      }
    }
    throw new AssertionError(
        "record "
            + missing
            + " is gone; syncs corrupted "
            + rots
            + ", but the log reported "
            + found);
  }

  /// Fails if a batch after the corrupted ranges shows that the first missing record had been
  /// synced. The log should then have reported corruption instead of truncating.
  private void requireNoProofOfSync(Recovered.Truncated tail) {
    long end = 0;
    for (DiskDamage.Done rot : rots) {
      end = Math.max(end, rot.file().equals(tail.file()) ? rot.offset() + rot.bytes() : 0);
    }
    for (long sequence = tail.sequence(); sequence <= history.acknowledged(); sequence++) {
      require(
          !history.provesSynced(sequence, tail.sequence(), tail.offset(), end),
          "record " + sequence + " proves that the truncated tail was synced: " + tail);
    }
  }
}
