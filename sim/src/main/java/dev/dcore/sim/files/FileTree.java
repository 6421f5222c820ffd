package dev.dcore.sim.files;

import dev.dcore.sim.persistence.DirectFiles;
import java.io.IOException;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// The names of files and directories. A key is an absolute, normalized path without its first
/// slash; see [Keys]. The caller has checked that a change is possible.
interface FileTree {
  /// @param name as a program gives it
  String key(String name);

  /// Whether a real path of this key means the simulated file.
  ///
  /// @param changes whether the caller is about to change it
  boolean covers(String key, boolean changes);

  /// Whether it exists and is not a directory.
  boolean isFile(String key);

  boolean isDirectory(String key);

  default boolean exists(String key) {
    return isFile(key) || isDirectory(key);
  }

  /// The names in a directory.
  SortedSet<String> children(String directory);

  DirectFiles.@Nullable Open find(String key) throws IOException;

  /// Of a name that exists.
  Metadata metadata(String key) throws IOException;

  /// Whether the name's attributes are simulated, as those of a real directory can be.
  default boolean hasMetadata(String key) {
    return covers(key, false);
  }

  /// Whether the name may resolve to something other than its [#key].
  default boolean needsWalk(String name) {
    return false;
  }

  /// Null unless it is a symbolic link.
  default @Nullable String target(String key) {
    return null;
  }

  default int linkCount(Metadata file) {
    return 1;
  }

  DirectFiles disk(String key);

  void createFile(String key);

  void createDirectory(String key);

  /// Of a file, or of an empty directory.
  void delete(String key);

  /// Of a file or a directory, to a name that is no directory.
  void move(String from, String to) throws IOException;

  void syncDirectory(String key);

  default void onChanged(DirectFiles.Open file) {}

  /// Runs the action once, before the system next writes back, if it ever does.
  default void beforeNextWriteBack(Runnable action) {}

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
