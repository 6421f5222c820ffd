package dev.dcore.sim.persistence;

import dev.dcore.kernel.annotations.Internal;

/// The kinds of fault that a [SimDisk] can inject. The disk counts how often each has happened.
@Internal
public enum DiskFault {
  /// The machine lost power.
  POWER_LOST,
  /// The process was killed, but the operating system kept running.
  KILLED,
  /// A write to a sector was lost in a power loss.
  SECTOR_LOST,
  /// A write to a sector survived only in part.
  SECTOR_TORN,
  /// A write survived although an earlier one did not.
  REORDERED,
  /// A change of a file's length did not survive.
  LENGTH_LOST,
  /// The creation, renaming or deletion of a file was lost.
  NAME_LOST,
  /// An operation in flight took effect, but the process died before it learned the result.
  UNDER_WAY_DONE,
  /// A read failed.
  READ_FAILED,
  /// A write failed, perhaps in part.
  WRITE_FAILED,
  /// The sync of a file failed.
  SYNC_FAILED,
  /// The sync of a directory failed.
  DIRECTORY_SYNC_FAILED,
  /// A failed sync dropped a change, which stays readable but will never be durable.
  CHANGE_DROPPED,
  /// There was no space.
  FULL,
  /// An operation took very long.
  STALLED,
  /// A bit flipped in synced data.
  BIT_FLIPPED,
  /// A sector became zeros.
  SECTOR_ZEROED,
  /// A sector was overwritten with a copy of another.
  SECTOR_DUPLICATED,
  /// Two sectors changed places.
  SECTORS_SWAPPED,
  /// A sector was written to the wrong place.
  SECTOR_MISDIRECTED
}
