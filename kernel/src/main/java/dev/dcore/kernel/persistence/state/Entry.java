package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;

/// One version of a key. Its arrays must not be modified.
///
/// @param value the value, or an empty array if this version is a tombstone (a deletion)
/// @param position the log position at which this version was written
/// @param createdPosition the log position at which the key was last created
/// @param version the number of writes since the key was created, starting at 1, or 0 for a
///   tombstone. It stops increasing at `Integer.MAX_VALUE`.
/// @param expiresAtNanos the logical time at which the key expires, or [StateStore#NEVER]
@Api
public record Entry(
    byte[] key,
    byte[] value,
    long position,
    long createdPosition,
    int version,
    long expiresAtNanos) {
  /// Returns the next version number, up to `Integer.MAX_VALUE`. It must not wrap around, because
  /// version 0 would make an existing key look deleted.
  ///
  /// @hidden
  @Internal
  public static int nextVersion(int version) {
    return version < 0 || version == Integer.MAX_VALUE ? Integer.MAX_VALUE : version + 1;
  }

  /// Returns a copy of this entry with another key.
  ///
  /// @hidden
  @Internal
  public Entry withKey(byte[] newKey) {
    return new Entry(newKey, value, position, createdPosition, version, expiresAtNanos);
  }

  /// Returns whether this version records the deletion of the key.
  public boolean tombstone() {
    return version == 0;
  }
}
