package dev.dcore.io.internal.loop;

import dev.dcore.io.persistence.StateBackend;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.LoggerFactory;

/// Says where a node keeps the state of its store: either in memory, with checkpoints on disk, or
/// in a [StateBackend].
///
/// @param name `memory`, or the backend's name
public record StateKind(String name) {
  public static final StateKind MEMORY = new StateKind("memory");

  /// Returns the kind with the given name.
  ///
  /// @param wanted a case-insensitive name, or an empty string for the kind that the directory
  ///   already uses. A new directory uses `memory`.
  /// @throws IOException if there is no such backend, or the directory cannot be read
  public static StateKind of(String wanted, Path dataDirectory) throws IOException {
    String name = wanted.isEmpty() ? KeptState.kindIn(dataDirectory) : wanted;
    return name.isEmpty() || name.equalsIgnoreCase(MEMORY.name)
        ? MEMORY
        : new StateKind(StateBackend.named(name).name());
  }

  public boolean inMemory() {
    return equals(MEMORY);
  }

  /// Returns whether the directory holds state of another kind, which must be migrated before the
  /// node can start. Migrating a large state takes minutes.
  public boolean moves(Path dataDirectory) throws IOException {
    String currentKind = KeptState.kindIn(dataDirectory);
    return !currentKind.isEmpty() && !currentKind.equals(name);
  }

  /// Opens the state, after migrating it if necessary.
  ///
  /// @param dataDirectory the node's data directory, which the caller must have locked
  /// @throws IOException if the state cannot be migrated or opened
  OrderedBytes open(Path dataDirectory) throws IOException {
    if (moves(dataDirectory)) {
      String currentKind = KeptState.kindIn(dataDirectory);
      LoggerFactory.getLogger(StateKind.class)
          .warn("Moving the state from {} to {}; the node starts after that", currentKind, name);
      long memoryMax = inMemory() ? Runtime.getRuntime().maxMemory() : Long.MAX_VALUE;
      StateMove.toCheckpoints(dataDirectory, currentKind, memoryMax);
    }
    return inMemory() ? new MemoryBytes() : KeptState.open(StateBackend.named(name), dataDirectory);
  }

  /// Creates an empty state to replace the directory's current state. With a backend, the old files
  /// are kept until the new state is complete. With `memory`, they are kept until the caller calls
  /// [KeptState#delete].
  ///
  /// @throws IOException if the state cannot be created
  OrderedBytes begin(Path dataDirectory) throws IOException {
    return inMemory()
        ? new MemoryBytes()
        : KeptState.begin(StateBackend.named(name), dataDirectory);
  }
}
