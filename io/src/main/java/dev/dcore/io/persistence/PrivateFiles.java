package dev.dcore.io.persistence;

import dev.dcore.kernel.annotations.Internal;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Creates directories and files that only their owner can access (modes 0700 and 0600), whatever
/// the process's umask. File systems without POSIX modes keep their defaults.
@Internal
public final class PrivateFiles {
  private static final Set<PosixFilePermission> DIRECTORY =
      PosixFilePermissions.fromString("rwx------");

  private static final Set<PosixFilePermission> FILE = PosixFilePermissions.fromString("rw-------");

  /// The names of the files that nodes and clusters create. Other files belong to the user, who may
  /// want to share them.
  private static final Pattern OWN =
      Pattern.compile(
          "(identity|ballot|members)\\.\\d|lock|port|token|credentials|state-machine|state|wal|checkpoint"
              + "|cluster-secrets|agent\\.(json|out|log(\\.\\d)?)|audit\\.log(\\.\\d)?|cluster\\.(json|lock)");

  private static final int OTHERS = 077;
  private static final int ROOT = 0;

  /// The owner and the mode of a file.
  private record Ownership(int user, int mode) {
    static Ownership of(Path path, LinkOption... links) throws IOException {
      Map<String, Object> found = Files.readAttributes(path, "unix:uid,mode", links);
      return new Ownership(number(found, "uid"), number(found, "mode"));
    }

    private static int number(Map<String, Object> found, String name) {
      return (int) Objects.requireNonNull(found.get(name));
    }

    boolean isOpen(int self) {
      return user == self && (mode & OTHERS) != 0;
    }
  }

  private PrivateFiles() {}

  /// Durably creates a directory and any missing parents.
  public static void createDirectories(Path directory) throws IOException {
    List<Path> parents = new ArrayList<>();
    Path each = directory.toAbsolutePath();
    while (each.getParent() != null && Files.notExists(each)) {
      each = each.getParent();
      parents.add(each);
    }
    Files.createDirectories(directory, attributes(directory, DIRECTORY));
    for (Path parent : parents) {
      if (Files.isReadable(parent)) {
        FileDisk.syncDirectory(parent);
      }
    }
  }

  /// Opens a file. If the call creates the file, only its owner can access it.
  public static FileChannel open(Path file, OpenOption... how) throws IOException {
    return FileChannel.open(file, Set.of(how), attributes(file, FILE));
  }

  /// Atomically replaces a file: readers see either the old or the new content, and the new content
  /// is durable when the call returns. A symbolic link with that name is replaced, not followed.
  public static void replace(Path file, String text) throws IOException {
    Path absolute = file.toAbsolutePath();
    // The temporary file is new, has a random name, and is accessible only to its owner.
    Path fresh = Files.createTempFile(absolute.getParent(), file.getFileName() + ".", ".new");
    try {
      try (FileChannel channel = FileChannel.open(fresh, StandardOpenOption.WRITE)) {
        Channels.newOutputStream(channel).write(text.getBytes(StandardCharsets.UTF_8));
        channel.force(true);
      }
      Files.move(
          fresh, absolute, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
      FileDisk.syncDirectory(Objects.requireNonNull(absolute.getParent()));
    } finally {
      Files.deleteIfExists(fresh);
    }
  }

  /// Deletes a directory recursively. Symbolic links are deleted, not followed.
  public static void deleteTree(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /// Returns the regular files in a data directory, sorted. It may be the root of a volume, so
  /// `lost+found` is skipped, and so is any unreadable directory that no node created.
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
        || (!Files.isReadable(directory) && !OWN.matcher(name).matches());
  }

  /// Removes other users' access to files that earlier releases left accessible. Does nothing on a
  /// file system without POSIX modes, such as on Windows.
  public static void tighten(Path directory) throws IOException {
    for (Path open : openToOthers(directory)) {
      try {
        Files.setPosixFilePermissions(open, Files.isDirectory(open) ? DIRECTORY : FILE);
      } catch (FileSystemException _) {
        // `doctor` reports the files that stay accessible.
      }
    }
  }

  /// Returns the files of this user's nodes and clusters in the directory that other users can
  /// access. The directory itself is included if it contains nothing else.
  public static List<Path> openToOthers(Path directory) throws IOException {
    List<Path> open = new ArrayList<>();
    if (isPosix(directory) && Files.isDirectory(directory)) {
      addOpen(directory, self(), open);
    }
    return open;
  }

  /// Rejects a directory or symbolic link that another user created, because its files could name
  /// any process to kill and any address to send a token to. Root is exempt, since it can do that
  /// anyway.
  ///
  /// @throws IOException if another user owns the directory or link
  public static void requireOwn(Path directory) throws IOException {
    if (!isPosix(directory) || Files.notExists(directory, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    int self = self();
    for (Ownership found :
        List.of(Ownership.of(directory, LinkOption.NOFOLLOW_LINKS), Ownership.of(directory))) {
      if (found.user() != self && found.user() != ROOT) {
        String owner = Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS).getName();
        throw new IOException(
            directory
                + " belongs to another user, "
                + owner
                + ": run the command as that user, with `sudo -u "
                + owner
                + "`, or choose a directory of your own");
      }
    }
  }

  private static void addOpen(Path directory, int self, List<Path> open) throws IOException {
    boolean onlyOwnFiles = true;
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        boolean isDirectory = Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS);
        if (OWN.matcher(entry.getFileName().toString()).matches()) {
          addIfOpen(entry, self, open);
          if (isDirectory) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(entry)) {
              for (Path file : files) {
                addIfOpen(file, self, open);
              }
            }
          }
        } else if (isDirectory && Files.exists(entry.resolve("identity.0"))) {
          addOpen(entry, self, open);
        } else {
          onlyOwnFiles = false;
        }
      }
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    if (onlyOwnFiles) {
      addIfOpen(directory, self, open);
    }
  }

  private static void addIfOpen(Path path, int self, List<Path> open) throws IOException {
    try {
      if (!Files.isSymbolicLink(path) && Ownership.of(path).isOpen(self)) {
        open.add(path);
      }
    } catch (NoSuchFileException _) {
      // The file was deleted concurrently.
    }
  }

  /// Returns this process's numeric user id. A user name may be missing, as in containers.
  private static int self() throws IOException {
    Path process = Path.of("/proc/self");
    return Ownership.of(
            Files.exists(process) ? process : Path.of(System.getProperty("user.home", ".")))
        .user();
  }

  static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("unix");
  }

  private static FileAttribute<?>[] attributes(Path path, Set<PosixFilePermission> permissions) {
    return isPosix(path)
        ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(permissions)}
        : new FileAttribute<?>[0];
  }
}
