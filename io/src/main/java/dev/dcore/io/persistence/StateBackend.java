package dev.dcore.io.persistence;

import dev.dcore.kernel.annotations.ExtensionPoint;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ServiceLoader;
import java.util.TreeSet;

/// A storage engine that keeps a node's state, an ordered map of bytes, in files. Implementations
/// are discovered by [ServiceLoader]. The library that an engine needs is shipped in a separate
/// module.
@ExtensionPoint
public interface StateBackend {
  /// Returns the backend's name in configuration: lower case, without dots.
  String name();

  /// Opens the state in a directory, creating it if necessary.
  ///
  /// @param directory a directory that only this backend uses
  /// @throws IOException if the state cannot be opened
  /// @throws dev.dcore.kernel.persistence.state.StateFailed if the existing state is corrupt
  OrderedBytes open(Path directory) throws IOException;

  /// Returns whether the engine will never modify this file again. Copies of the directory can
  /// share such a file instead of duplicating it.
  default boolean isFinal(Path file) {
    return false;
  }

  /// Finds a backend by name, ignoring case.
  ///
  /// @throws IOException if there is no such backend; the message lists the available ones
  static StateBackend named(String name) throws IOException {
    TreeSet<String> names = new TreeSet<>();
    for (StateBackend each : ServiceLoader.load(StateBackend.class)) {
      if (each.name().equalsIgnoreCase(name)) {
        return each;
      }
      names.add(each.name());
    }
    throw new IOException(
        names.isEmpty()
            ? "the state store " + name + " is not available: add dev.dcore:dcore-adapters"
            : "there is no state store called " + name + "; available stores: " + names);
  }
}
