package dev.dcore.sim.loading;

import java.io.BufferedOutputStream;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Collection;
import java.util.Objects;
import java.util.UUID;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;

/// A cache of files that were extracted from jars, in a private directory on the real file system.
/// Several threads and JVMs may share the directory. Whenever a file is added, files that have not
/// been used for a day are deleted.
///
/// Simulated programs can see these files' paths. To keep runs reproducible, a path is therefore
/// derived from the file's content, and does not depend on the JVM or on the jar's location.
final class ExtractedFiles {
  @FunctionalInterface
  interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  private static final Duration UNUSED_MAX = Duration.ofDays(1);

  private final Path root;

  /// Opens the cache in the given directory.
  ///
  /// @throws IllegalArgumentException if the directory is not writable, or not private
  ExtractedFiles(Path root) {
    this.root = root;
    try {
      if (root.getFileSystem().supportedFileAttributeViews().contains("posix")) {
        createPrivately(root);
      }
    } catch (IOException e) {
      throw extractionFailure(e);
    }
  }

  static ExtractedFiles ofUser() {
    String name = "dcore-jars-" + sanitize(System.getProperty("user.name", ""));
    return new ExtractedFiles(Path.of(System.getProperty("java.io.tmpdir"), name).toAbsolutePath());
  }

  /// Creates the directory, and checks that only the current user can access it. The files are
  /// executed as code, so other users must not be able to write them.
  private static void createPrivately(Path root) throws IOException {
    var mode = PosixFilePermissions.fromString("rwx------");
    Files.createDirectories(root, PosixFilePermissions.asFileAttribute(mode));
    var found = Files.readAttributes(root, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    // Identify the current user by creating a file and reading its owner. A lookup by name could
    // fail, because a user in a container may have no name.
    Path ownerProbe = Files.createTempFile(root, "owner", null);
    try {
      if (!found.permissions().equals(mode) || !found.owner().equals(Files.getOwner(ownerProbe))) {
        throw new IOException("other users have access");
      }
    } finally {
      Files.delete(ownerProbe);
    }
  }

  /// Returns the path of an extracted file, and extracts it first if it is missing.
  ///
  /// @param name a path whose last component becomes the file name
  /// @param sources the jar entries from which the content is made
  Path get(String name, Collection<ZipEntry> sources, Content content) throws ZipException {
    StringBuilder identity = new StringBuilder();
    for (ZipEntry each : sources) {
      identity.append(each.getName() + " " + each.getSize() + " " + each.getCrc() + "\n");
    }
    UUID hash = UUID.nameUUIDFromBytes(identity.toString().getBytes(StandardCharsets.UTF_8));
    Path directory = root.resolve(hash.toString());
    Path file = directory.resolve(sanitize(new File(name).getName()));
    try {
      writeOnce(directory, file, content);
    } catch (ZipException e) {
      throw e;
    } catch (IOException e) {
      // Ignore the failure if another JVM has extracted the file meanwhile. On Windows, the move
      // fails while that JVM has the file open.
      if (!Files.isRegularFile(file)) {
        throw extractionFailure(e);
      }
    }
    return file;
  }

  private static synchronized void writeOnce(Path directory, Path file, Content content)
      throws IOException {
    // Create the temporary file even if it is not needed. That updates the directory's modification
    // time, which records when the cached file was last used.
    Path partial = Files.createTempFile(Files.createDirectories(directory), "partial", null);
    try {
      if (Files.isRegularFile(file)) {
        return;
      }
      prune(directory.resolveSibling(""), partial.toFile().lastModified() - UNUSED_MAX.toMillis());
      try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(partial))) {
        content.writeTo(out);
      }
      try (FileOutputStream syncStream = new FileOutputStream(partial.toFile(), true)) {
        syncStream.getFD().sync();
      }
      Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  /// Deletes the cached files that were last used before the given time. Failures are ignored,
  /// because another JVM may be deleting the same file, or may have it open on Windows.
  private static void prune(Path root, long beforeMillis) {
    for (File directory : children(root.toFile())) {
      if (Files.isDirectory(directory.toPath(), LinkOption.NOFOLLOW_LINKS)
          && directory.lastModified() < beforeMillis) {
        for (File file : children(directory)) {
          var _ = file.delete();
        }
        var _ = directory.delete();
      }
    }
  }

  private static File[] children(File directory) {
    return Objects.requireNonNullElse(directory.listFiles(), new File[0]);
  }

  private static String sanitize(String name) {
    return name.replaceAll("^\\.|[^\\w.+-]", "_");
  }

  /// Builds the error for a failed extraction. A caller prepends the jar's name to the message.
  private IllegalArgumentException extractionFailure(IOException cause) {
    return new IllegalArgumentException(
        "it cannot be extracted to %s (%s); delete that directory, or set java.io.tmpdir"
            .formatted(root, cause),
        cause);
  }
}
