package dev.dcore.cli.store;

import dev.dcore.io.persistence.FileDisk;
import dev.dcore.io.persistence.PrivateFiles;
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

/// Destination or source of a backup: a regular file, also through links, a pipe, or `-` for the
/// standard streams.
///
/// @param file the regular file or the pipe itself, after all links are followed; meaningless for
///   `-`
public record BackupPlace(Path file, Kind kind) {
  /// Kind of the file that is there, or is to be.
  enum Kind {
    FILE,
    PIPE,
    STANDARD
  }

  private static final int TYPE = 0170000;
  private static final int TYPE_OF_PIPE = 0010000;

  /// As many as the system follows.
  private static final int LINKS_MAX = 40;

  /// @throws IOException in one sentence, when what is there takes and gives no backups
  public static BackupPlace of(Path named) throws IOException {
    if (named.toString().equals("-")) {
      return new BackupPlace(named, Kind.STANDARD);
    }
    if (Files.notExists(named)) {
      return new BackupPlace(behindLinks(named), Kind.FILE);
    }
    if (Files.isRegularFile(named)) {
      return new BackupPlace(named.toRealPath(), Kind.FILE);
    }
    if (Files.isDirectory(named)) {
      throw new IOException("it is a directory: name a file in it");
    }
    boolean hasMode = named.getFileSystem().supportedFileAttributeViews().contains("unix");
    if (hasMode && ((int) Files.getAttribute(named, "unix:mode") & TYPE) == TYPE_OF_PIPE) {
      return new BackupPlace(named, Kind.PIPE);
    }
    throw new IOException("it is neither a file nor a pipe");
  }

  /// The file that is made when one writes to a link whose target is missing.
  private static Path behindLinks(Path named) throws IOException {
    Path file = named;
    for (int links = 0; Files.isSymbolicLink(file); links++) {
      if (links == LINKS_MAX) {
        throw new FileSystemLoopException(named.toString());
      }
      file = file.resolveSibling(Files.readSymbolicLink(file));
    }
    return file;
  }

  /// A new file that only this user can open: beside the one to be replaced, or for what a pipe is
  /// to get when all of it is known to be whole.
  Path fresh() throws IOException {
    if (kind != Kind.FILE) {
      return Files.createTempFile("dcore", ".backup");
    }
    Path directory = file.toAbsolutePath().getParent();
    if (directory == null || Files.notExists(directory)) {
      throw new IOException("there is no directory " + directory);
    }
    return PrivateFiles.createTempFile(directory, file.getFileName() + ".", ".partial");
  }

  /// Puts what is in the file there; the file may be gone then.
  void take(Path whole) throws IOException {
    switch (kind) {
      case FILE -> {
        PrivateFiles.move(whole, file);
        Path directory = file.toAbsolutePath().resolveSibling("");
        if (Files.isReadable(directory)) {
          FileDisk.syncDirectory(directory);
        }
      }
      case PIPE -> {
        try (OutputStream pipe = Files.newOutputStream(file, StandardOpenOption.WRITE)) {
          Files.copy(whole, pipe);
        }
      }
      case STANDARD -> {
        Files.copy(whole, System.out);
        if (System.out.checkError()) {
          throw new IOException("the standard output was closed");
        }
      }
    }
  }

  /// The file, or a new one with all that comes through the pipe.
  public Path read() throws IOException {
    if (kind == Kind.FILE) {
      return file;
    }
    Path whole = fresh();
    // Replacing the file would open it to other users.
    try (InputStream in = open();
        OutputStream out = Files.newOutputStream(whole, StandardOpenOption.WRITE)) {
      in.transferTo(out);
    } catch (IOException e) {
      discard(whole);
      throw e;
    }
    return whole;
  }

  InputStream open() throws IOException {
    return kind == Kind.STANDARD ? System.in : Files.newInputStream(file);
  }

  /// Deletes a file of [#fresh] or [#read] that is no user's.
  void discard(Path whole) {
    try {
      if (!whole.equals(file)) {
        Files.deleteIfExists(whole);
      }
    } catch (IOException _) {
      // The user is told how the backup went, and a file that is left changes nothing of that.
    }
  }

  /// The system's reason without the name of a file, which its exceptions may say alone.
  static String describe(IOException failure) {
    return switch (failure) {
      case AccessDeniedException _ -> "permission denied";
      case NoSuchFileException _ -> "there is no such file or directory";
      case FileSystemException known when known.getReason() != null -> known.getReason();
      default -> String.valueOf(failure.getMessage());
    };
  }
}
