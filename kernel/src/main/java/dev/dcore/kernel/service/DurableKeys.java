package dev.dcore.kernel.service;

import dev.dcore.kernel.store.StateReader;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Ordered keys and values of a service in its node's data directory, which outlive crashes and
/// power losses. All of them are in memory too. Files are made with the first [#open].
public interface DurableKeys {
  /// The largest write, with all its keys and values.
  int WRITE_BYTES_MAX = 700 << 10;

  /// A key and its next value.
  ///
  /// @param value null deletes the key
  record Edit(byte[] key, byte @Nullable [] value) {}

  /// Whether an earlier life of the node has opened them; known when the service starts.
  boolean kept();

  /// Opens them, if they are not open.
  ///
  /// @param opened gets an empty text, or why they cannot be opened
  void open(Consumer<String> opened);

  /// The keys as they are saved, until the service's step ends.
  ///
  /// @throws IllegalStateException when they are not open
  StateReader read();

  /// Writes all of these, or none. Writes are saved in their order.
  ///
  /// @param saved gets an empty text when they cannot be lost any more and can be read, or why that
  ///   is not so: then nothing more will be written until the node starts again, and the next life
  ///   may find this write unless [#isStopped] was true before it
  void write(List<Edit> edits, Consumer<String> saved);

  /// Whether a write has failed, so that later ones fail without any effect.
  default boolean isStopped() {
    return false;
  }
}
