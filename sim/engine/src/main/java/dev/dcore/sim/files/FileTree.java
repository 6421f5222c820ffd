package dev.dcore.sim.files;

import dev.dcore.sim.persistence.DirectFiles;
import java.io.IOException;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// The directory tree of a simulated file system, on which [SimFiles] operates. Files and
/// directories are identified by *keys*. A key is an absolute, normalized path without its leading
/// slash, so the root's key is empty; see [Keys]. The methods that modify the tree assume that the
/// caller has checked their preconditions.
interface FileTree {
  /// Converts a path, as the simulated program wrote it, to a key.
  String key(String name);

  /// Returns whether this tree handles the path when a program accesses it through Java's default
  /// file system. If not, the access goes to the real file system.
  ///
  /// @param changes whether the caller is about to change the file
  boolean covers(String key, boolean changes);

  /// Whether the key exists and is not a directory.
  boolean isFile(String key);

  boolean isDirectory(String key);

  default boolean exists(String key) {
    return isFile(key) || isDirectory(key);
  }

  /// Returns the names of a directory's entries.
  SortedSet<String> children(String directory);

  /// Returns a handle to the file, or null if there is no such file.
  DirectFiles.@Nullable Open find(String key) throws IOException;

  /// Returns the metadata of an existing file or directory.
  Metadata metadata(String key) throws IOException;

  /// Returns whether this tree supplies the path's attributes. A tree may do so even for a
  /// directory of the real file system.
  default boolean hasMetadata(String key) {
    return covers(key, false);
  }

  /// Returns whether the path must be resolved component by component, because of symbolic links or
  /// `..`.
  default boolean needsWalk(String name) {
    return false;
  }

  /// Returns the target of a symbolic link, or null for anything else.
  default @Nullable String target(String key) {
    return null;
  }

  default int linkCount(Metadata file) {
    return 1;
  }

  /// Returns the simulated disk that holds this path.
  DirectFiles disk(String key);

  void createFile(String key);

  void createDirectory(String key);

  /// Deletes a file or an empty directory.
  void delete(String key);

  /// Renames a file or a directory. The target must not be an existing directory.
  void move(String from, String to) throws IOException;

  void syncDirectory(String key);

  /// Called when a file's content has changed.
  default void onChanged(DirectFiles.Open file) {}

  /// Runs the action once, just before the simulated page cache next flushes its unsynced changes
  /// to disk. A tree that does not simulate such flushes ignores the action.
  default void beforeNextWriteBack(Runnable action) {}

  /// Called when a file has been synced.
  default void onSynced() {}

  static String parent(String key) {
    return key.substring(0, Math.max(0, key.lastIndexOf('/')));
  }

  static String name(String key) {
    return key.substring(key.lastIndexOf('/') + 1);
  }

  static String prefix(String directory) {
    return directory.isEmpty() ? "" : directory.concat("/");
  }
}
