package dev.dcore.io.internal.disk;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.regex.Pattern;

/// Works around file operations that POSIX allows but Windows refuses: reserved names, and changes
/// to files that are open. It has no effect on other file systems.
final class WindowsFiles {
  /// Matches two kinds of unsafe file name. A device name such as `nul` discards the data written
  /// to it, and a name with a trailing dot silently loses the dot. Java itself already rejects
  /// characters such as `:` and `*`.
  private static final Pattern RESERVED =
      Pattern.compile("(?i)(con|prn|aux|nul|com[1-9]|lpt[1-9])(\\..*)?|.*[^.]\\.+");

  private static final Duration PAUSE = Duration.ofMillis(20);

  /// Maximum number of attempts, which take five seconds in total. Virus scanners and dcore's own
  /// readers release a file much sooner.
  private static final int ATTEMPTS_MAX = 250;

  /// An operation that has no effect if it fails.
  interface Attempt<T> {
    T run() throws IOException;
  }

  private WindowsFiles() {}

  /// Returns whether the path's file system has access control lists instead of POSIX modes.
  static boolean isWindows(Path path) {
    Set<String> views = path.getFileSystem().supportedFileAttributeViews();
    return views.contains("acl") && !views.contains("posix");
  }

  /// Rejects a name that Windows would treat as a device or silently change.
  static void requireValidName(Path path) throws FileSystemException {
    if (isWindows(path) && RESERVED.matcher(String.valueOf(path.getFileName())).matches()) {
      throw new FileSystemException(
          path.toString(), null, "Windows does not allow the name " + path.getFileName());
    }
  }

  /// Retries an operation while the file is in use. Windows does not replace a file that anyone has
  /// open, or rename a directory with such a file. Other programs can also block a deletion.
  static <T> T retryWhileInUse(Path path, Attempt<T> attempt) throws IOException {
    for (int attempts = 1; ; attempts++) {
      try {
        return attempt.run();
      } catch (FileSystemException e) {
        if (!isWindows(path) || !mayBeInUse(e) || attempts == ATTEMPTS_MAX) {
          throw e;
        }
        try {
          Thread.sleep(PAUSE);
        } catch (InterruptedException _) {
          Thread.currentThread().interrupt();
          throw e;
        }
      }
    }
  }

  /// Returns whether the exception may mean that the file is in use. Java reports a sharing
  /// violation as a plain `FileSystemException`.
  private static boolean mayBeInUse(FileSystemException e) {
    return e instanceof AccessDeniedException || e.getClass() == FileSystemException.class;
  }
}
