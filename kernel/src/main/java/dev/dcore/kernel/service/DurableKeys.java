package dev.dcore.kernel.service;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.store.StateReader;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A local, ordered key-value store for one service. It is saved in the node's data directory, and
/// survives crashes and power losses. All data is also held in memory. The first [#open] creates
/// the files.
@Api
public interface DurableKeys {
  /// The maximum size of one write, including all its keys and values.
  int WRITE_BYTES_MAX = 700 << 10;

  /// A key and its new value.
  ///
  /// @param value the new value, or null to delete the key
  record Edit(byte[] key, byte @Nullable [] value) {}

  /// Returns whether the store already exists on disk from an earlier run of the node. Do not call
  /// it before [Service#start].
  boolean kept();

  /// Opens the store unless it is already open.
  ///
  /// @param opened a callback that receives an empty string on success, or the reason for the
  ///   failure
  void open(Consumer<String> opened);

  /// Returns a view of the saved keys, valid until the service's current callback returns.
  ///
  /// @throws IllegalStateException if the store is not open
  StateReader read();

  /// Returns a view that later writes do not change, and that any thread may read. It includes the
  /// write that is being saved, if any.
  ///
  /// @throws IllegalStateException if the store is not open
  /// @throws UnsupportedOperationException if the service is hosted by something other than a node
  default StateReader snapshot() {
    throw new UnsupportedOperationException("this store does not support snapshots");
  }

  /// Writes the edits atomically. Writes become durable in the order of the calls.
  ///
  /// While the disk is full or failing, writes wait. If it keeps failing, the node halts. A write
  /// fails only if the files are damaged, which stops the store. Its outcome is then unknown. A
  /// write that is issued while [#isStopped] is true fails without any effect.
  ///
  /// @param saved a callback that receives an empty string once the edits are durable and readable,
  ///   or the reason for the failure
  void write(List<Edit> edits, Consumer<String> saved);

  /// Returns whether a write has failed, in which case later writes fail without effect.
  default boolean isStopped() {
    return false;
  }

  /// Sets a listener that receives the reason when a disk error begins to delay the writes, and an
  /// empty value when they continue.
  ///
  /// @hidden
  @Internal
  default void onPause(Consumer<Optional<String>> listener) {}
}
