package dev.dcore.io.internal.disk;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Creates, replaces and deletes directories and files that only their owner can access. It uses
/// the POSIX modes 0700 and 0600, or an access control list on Windows.
public final class PrivateFiles {
  /// The names of the files that nodes and clusters create. Other files belong to the user, who may
  /// want to share them.
  private static final Pattern DCORE_FILE_NAMES =
      Pattern.compile(
          "(identity|ballot|members)\\.\\d|lock|port|token|credentials|state-machine|state|wal|checkpoint"
              + "|name|loopback\\.pem|cluster-secrets|agent\\.(json|out|log(\\.\\d)?)|audit\\.log(\\.\\d)?|cluster\\.(json|lock)");

  private PrivateFiles() {}

  /// Returns the directory `dcore` in the user's configuration directory. It may not exist.
  public static Path userDirectory() {
    String configuration = System.getenv("XDG_CONFIG_HOME");
    return configuration == null || configuration.isBlank()
        ? Path.of(System.getProperty("user.home"), ".config", "dcore")
        : Path.of(configuration, "dcore");
  }

  /// Durably creates a directory and any missing parents.
  public static void createDirectories(Path directory) throws IOException {
    WindowsFiles.requireValidName(directory);
    List<Path> parents = new ArrayList<>();
    Path each = directory.toAbsolutePath();
    while (each.getParent() != null && Files.notExists(each)) {
      each = each.getParent();
      parents.add(each);
    }
    Files.createDirectories(directory, attributes(directory, true));
    for (Path parent : parents) {
      if (Files.isReadable(parent)) {
        FileDisk.syncDirectory(parent);
      }
    }
  }

  /// Opens a file. If the call creates the file, only its owner can access it.
  public static FileChannel open(Path file, OpenOption... options) throws IOException {
    WindowsFiles.requireValidName(file);
    return FileChannel.open(file, Set.of(options), attributes(file, false));
  }

  /// Creates an empty file with a random name.
  public static Path createTempFile(Path parent, String prefix, String suffix) throws IOException {
    return Files.createTempFile(parent, prefix, suffix, attributes(parent, false));
  }

  /// Creates an empty directory with a random name.
  public static Path createTempDirectory(Path parent, String prefix) throws IOException {
    return Files.createTempDirectory(parent, prefix, attributes(parent, true));
  }

  /// Atomically renames a file or directory, and replaces a file that has the new name. On Windows
  /// it waits a few seconds for readers to close the files.
  public static void move(Path from, Path to) throws IOException {
    WindowsFiles.requireValidName(to);
    WindowsFiles.retryWhileInUse(
        to,
        () ->
            Files.move(
                from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING));
  }

  static boolean delete(Path file) throws IOException {
    return WindowsFiles.retryWhileInUse(file, () -> Files.deleteIfExists(file));
  }

  /// Atomically replaces a file: readers see either the old or the new content, and the new content
  /// is durable when the call returns. A symbolic link with that name is replaced, not followed.
  public static void replace(Path file, String text) throws IOException {
    write(file, text, true);
  }

  /// Like [#replace], but keeps an existing file. Of several concurrent calls, exactly one writes.
  public static void createIfAbsent(Path file, String text) throws IOException {
    try {
      write(file, text, false);
    } catch (FileAlreadyExistsException _) {
      // Another call was first.
    }
  }

  private static void write(Path file, String text, boolean replaces) throws IOException {
    Path absolute = file.toAbsolutePath();
    Path directory = Objects.requireNonNull(absolute.getParent());
    Path tempFile = createTempFile(directory, file.getFileName() + ".", ".new");
    try {
      try (FileChannel channel = FileChannel.open(tempFile, StandardOpenOption.WRITE)) {
        Channels.newOutputStream(channel).write(text.getBytes(StandardCharsets.UTF_8));
        channel.force(true);
      }
      if (replaces) {
        move(tempFile, absolute);
      } else {
        Files.createLink(absolute, tempFile);
      }
      FileDisk.syncDirectory(directory);
    } finally {
      Files.deleteIfExists(tempFile);
    }
  }

  /// Deletes a directory recursively. Symbolic links are deleted, not followed.
  public static void deleteTree(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        delete(file);
      }
    }
  }

  /// Returns the regular files in a data directory, sorted. The directory may be the root of a
  /// volume, so `lost+found` is skipped. Unreadable subdirectories are skipped too, unless their
  /// name shows that a node created them.
  ///
  /// @param depth 1 for the directory's own files, 2 to add those of its subdirectories, and so on
  public static List<Path> filesOfNodes(Path directory, int depth) throws IOException {
    List<Path> files = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        if (Files.isRegularFile(entry)) {
          files.add(entry);
        } else if (depth > 1
            && Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)
            && !isForeign(entry)) {
          files.addAll(filesOfNodes(entry, depth - 1));
        }
      }
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    files.sort(Comparator.naturalOrder());
    return files;
  }

  private static boolean isForeign(Path directory) {
    String name = String.valueOf(directory.getFileName());
    return name.equals("lost+found")
        || (!Files.isReadable(directory) && !DCORE_FILE_NAMES.matcher(name).matches());
  }

  /// Restricts the permissions of the files that nodes have created in a directory, so that only
  /// their owner can access them. A copy or a change by hand may have left them accessible to
  /// others.
  public static void tighten(Path directory) throws IOException {
    for (Path exposed : openToOthers(directory)) {
      try {
        Objects.requireNonNull(Privacy.of(exposed)).restrict(exposed);
      } catch (FileSystemException _) {
        // Ignore the failure. `dcore doctor` reports the files that stay accessible.
      }
    }
  }

  /// Lists the files in a directory that should be private but are accessible to other users. Only
  /// files created by this user's nodes or clusters count. An accessible directory is listed too,
  /// unless it also contains unrelated files.
  public static List<Path> openToOthers(Path directory) throws IOException {
    List<Path> exposed = new ArrayList<>();
    Privacy privacy = Privacy.of(directory);
    if (privacy != null && Files.isDirectory(directory)) {
      collectExposed(directory, privacy, exposed);
    }
    return exposed;
  }

  /// Rejects a directory or symbolic link that another user owns. That user could plant files that
  /// make a command kill an arbitrary process or send a token to an arbitrary address. Ownership by
  /// root is accepted, since root has those powers anyway.
  ///
  /// @throws IOException if another user owns the directory or link
  public static void requireOwn(Path directory) throws IOException {
    Privacy privacy = Privacy.of(directory);
    if (privacy == null || Files.notExists(directory, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    if (!privacy.isTrusted(directory, LinkOption.NOFOLLOW_LINKS) || !privacy.isTrusted(directory)) {
      String owner = Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS).getName();
      throw new IOException(
          directory
              + " belongs to another user, "
              + owner
              + ": run the command as that user, "
              + (privacy instanceof PosixModes ? "with `sudo -u " + owner + "`, " : "")
              + "or choose a directory of your own");
    }
  }

  private static void collectExposed(Path directory, Privacy privacy, List<Path> exposed)
      throws IOException {
    boolean onlyOwnFiles = true;
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        boolean isDirectory = Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS);
        if (DCORE_FILE_NAMES.matcher(entry.getFileName().toString()).matches()) {
          addIfExposed(entry, privacy, exposed);
          if (isDirectory) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(entry)) {
              for (Path file : files) {
                addIfExposed(file, privacy, exposed);
              }
            }
          }
        } else if (isDirectory && Files.exists(entry.resolve("identity.0"))) {
          // The identity file shows that this subdirectory is a node's data directory.
          collectExposed(entry, privacy, exposed);
        } else {
          onlyOwnFiles = false;
        }
      }
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    if (onlyOwnFiles) {
      addIfExposed(directory, privacy, exposed);
    }
  }

  private static void addIfExposed(Path path, Privacy privacy, List<Path> exposed)
      throws IOException {
    try {
      if (!Files.isSymbolicLink(path) && privacy.isExposed(path)) {
        exposed.add(path);
      }
    } catch (NoSuchFileException _) {
      // The file was deleted concurrently.
    }
  }

  private static FileAttribute<?>[] attributes(Path path, boolean directory) throws IOException {
    Privacy privacy = Privacy.of(path);
    return privacy == null
        ? new FileAttribute<?>[0]
        : new FileAttribute<?>[] {privacy.creationAttribute(directory)};
  }
}
