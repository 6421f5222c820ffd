package dev.dcore.io.internal.disk;

import java.io.IOException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import org.jspecify.annotations.Nullable;

/// A file system's mechanism for denying other users access to a file. [PrivateFiles] uses it to
/// protect data directories and secrets.
sealed interface Privacy permits PosixModes, AccessLists {
  /// Returns the mechanism of the path's file system, or null if that file system has no users,
  /// like the simulator's.
  static @Nullable Privacy of(Path path) throws IOException {
    if (path.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return new PosixModes();
    }
    return WindowsFiles.isWindows(path) ? AccessLists.of(path.getFileSystem()) : null;
  }

  /// Returns the attribute that makes a file private from the moment it is created.
  FileAttribute<?> creationAttribute(boolean directory);

  /// Returns whether the file belongs to this user, and others can access it.
  boolean isExposed(Path path) throws IOException;

  /// Makes an existing file private.
  void restrict(Path path) throws IOException;

  /// Returns whether the file belongs to this user or to the machine's administrator.
  boolean isTrusted(Path path, LinkOption... links) throws IOException;
}
