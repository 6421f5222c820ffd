package dev.dcore.kernel.service;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;

/// A value that a service stores in its node's data directory, which survives crashes and power
/// losses. After a crash it holds either the last saved value or the value that was being saved.
@Api
public interface DurableValue {
  /// The maximum size of the value.
  int BYTES_MAX = 64 << 10;

  /// Returns the last saved value, or an empty array if none was ever saved. Available from
  /// [Service#start] on.
  byte[] get();

  /// Replaces the value. If the disk fails to save it, the node stops.
  ///
  /// @param value the new value. The array must not be modified afterwards
  /// @param saved a callback that runs once this value or a later one is durable. Do not reveal the
  ///   value to other nodes before then, because a crash could still undo it
  /// @throws IllegalArgumentException if the value is larger than [#BYTES_MAX]
  void save(byte[] value, Runnable saved);

  /// Like [#save], for a value that the service can learn again. If the disk fails, the node keeps
  /// running, and the value stays in memory until the next save.
  ///
  /// @hidden
  @Internal
  default void saveIfPossible(byte[] value) {
    save(value, () -> {});
  }
}
