package dev.dcore.cli.store;

import dev.dcore.io.internal.disk.FileDisk;
import dev.dcore.io.internal.disk.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// The destination or source of a backup: a regular file, a named pipe, or `-` for standard input
/// or output. Symbolic links are followed.
///
/// @param file the path of the file or pipe; unused for `-`
public record BackupPlace(Path file, Kind kind) {
  /// What the path refers to. A path that does not exist yet counts as a `FILE`, and `STANDARD` is
  /// standard input or output.
  enum Kind {
    FILE,
    PIPE,
    STANDARD
  }

  private static final int UNIX_FILE_TYPE_MASK = 0170000;
  private static final int TYPE_OF_PIPE = 0010000;

  /// The operating system's limit for following symbolic links.
  private static final int LINKS_MAX = 40;

  /// Interprets a path from the command line.
  ///
  /// @throws IOException if the path exists, but is neither a regular file nor a pipe
  public static BackupPlace of(Path path) throws IOException {
    if (path.toString().equals("-")) {
      return new BackupPlace(path, Kind.STANDARD);
    }
    if (Files.notExists(path)) {
      return new BackupPlace(followLinks(path), Kind.FILE);
    }
    if (Files.isRegularFile(path)) {
      return new BackupPlace(path.toRealPath(), Kind.FILE);
    }
    if (Files.isDirectory(path)) {
      throw new IOException("it is a directory: name a file in it");
    }
    boolean hasMode = path.getFileSystem().supportedFileAttributeViews().contains("unix");
    if (hasMode
        && ((int) Files.getAttribute(path, "unix:mode") & UNIX_FILE_TYPE_MASK) == TYPE_OF_PIPE) {
      return new BackupPlace(path, Kind.PIPE);
    }
    throw new IOException("it is neither a file nor a pipe");
  }

  /// Follows dangling symbolic links to the file that a write would create.
  private static Path followLinks(Path path) throws IOException {
    Path file = path;
    for (int links = 0; Files.isSymbolicLink(file); links++) {
      if (links == LINKS_MAX) {
        throw new FileSystemLoopException(path.toString());
      }
      file = file.resolveSibling(Files.readSymbolicLink(file));
    }
    return file;
  }

  /// Creates a temporary file that holds the backup until it is verified. Only the owner can read
  /// the file. If the destination is a regular file, the temporary file is created in the same
  /// directory.
  Path createStagingFile() throws IOException {
    if (kind != Kind.FILE) {
      return Files.createTempFile("dcore", ".backup");
    }
    Path directory = file.toAbsolutePath().getParent();
    if (directory == null || Files.notExists(directory)) {
      throw new IOException("there is no directory " + directory);
    }
    return PrivateFiles.createTempFile(directory, file.getFileName() + ".", ".partial");
  }

  /// Moves or copies a staged backup to this destination.
  void publish(Path staged) throws IOException {
    switch (kind) {
      case FILE -> {
        PrivateFiles.move(staged, file);
        Path directory = file.toAbsolutePath().resolveSibling("");
        if (Files.isReadable(directory)) {
          FileDisk.syncDirectory(directory);
        }
      }
      case PIPE -> {
        try (OutputStream pipe = Files.newOutputStream(file, StandardOpenOption.WRITE)) {
          Files.copy(staged, pipe);
        }
      }
      case STANDARD -> {
        Files.copy(staged, System.out);
        if (System.out.checkError()) {
          throw new IOException("the standard output was closed");
        }
      }
    }
  }

  /// Returns the backup as a regular file. A pipe's contents are copied to a temporary file.
  public Path read() throws IOException {
    if (kind == Kind.FILE) {
      return file;
    }
    Path staged = createStagingFile();
    // Write into the existing file, because replacing it would lose its private permissions.
    try (InputStream in = open();
        OutputStream out = Files.newOutputStream(staged, StandardOpenOption.WRITE)) {
      in.transferTo(out);
    } catch (IOException e) {
      discard(staged);
      throw e;
    }
    return staged;
  }

  InputStream open() throws IOException {
    return kind == Kind.STANDARD ? System.in : Files.newInputStream(file);
  }

  /// Deletes a temporary file from [#createStagingFile] or [#read], but never the user's own file.
  void discard(Path staged) {
    try {
      if (!staged.equals(file)) {
        Files.deleteIfExists(staged);
      }
    } catch (IOException _) {
      // A leftover temporary file does not change the command's result.
    }
  }

  /// Returns the reason for an I/O failure. The message of some exceptions is only a file name.
  static String describe(IOException failure) {
    return switch (failure) {
      case AccessDeniedException _ -> "permission denied";
      case NoSuchFileException _ -> "there is no such file or directory";
      case FileSystemException fileError when fileError.getReason() != null ->
          fileError.getReason();
      default -> String.valueOf(failure.getMessage());
    };
  }
}
