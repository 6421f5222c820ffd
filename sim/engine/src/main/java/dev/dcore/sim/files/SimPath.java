package dev.dcore.sim.files;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.ProviderMismatchException;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A path in a [SimFileSystem]. Relative paths are resolved against the root of that file system.
/// Paths use slashes and no drive letter on every operating system, so that output and hash codes
/// are the same everywhere.
///
/// @param getFileSystem the file system. The unusual name makes the record's accessor implement
///   `Path.getFileSystem()`
/// @param text a path of the default file system, which is used only to parse and combine names
record SimPath(SimFileSystem getFileSystem, Path text) implements Path {
  SimPath {
    text = Keys.withUnixRoot(text);
  }

  static SimPath of(Path path) {
    if (path instanceof SimPath simPath) {
      return simPath;
    }
    throw new ProviderMismatchException(path + " is a real path, but a simulated path is required");
  }

  private SimPath wrap(Path other) {
    return new SimPath(getFileSystem, other);
  }

  private @Nullable SimPath wrapNullable(@Nullable Path other) {
    return other == null ? null : wrap(other);
  }

  private static Path textOf(Path path) {
    return path instanceof SimPath simPath ? simPath.text : Keys.withUnixRoot(path);
  }

  @Override
  public boolean isAbsolute() {
    return text.getRoot() != null;
  }

  @Override
  public @Nullable Path getRoot() {
    return wrapNullable(text.getRoot());
  }

  @Override
  public @Nullable Path getFileName() {
    return wrapNullable(text.getFileName());
  }

  @Override
  public @Nullable Path getParent() {
    return wrapNullable(text.getParent());
  }

  @Override
  public int getNameCount() {
    return text.getNameCount();
  }

  @Override
  public Path getName(int index) {
    return wrap(text.getName(index));
  }

  @Override
  public Path subpath(int begin, int end) {
    return wrap(text.subpath(begin, end));
  }

  @Override
  public boolean startsWith(Path other) {
    return text.startsWith(textOf(other));
  }

  @Override
  public boolean endsWith(Path other) {
    return text.endsWith(textOf(other));
  }

  @Override
  public Path normalize() {
    return wrap(text.normalize());
  }

  @Override
  public Path resolve(Path other) {
    return wrap(text.resolve(textOf(other)));
  }

  @Override
  public Path relativize(Path other) {
    return wrap(text.relativize(textOf(other)));
  }

  /// A `file` URI, which `URL` and `Path.of` can open.
  @Override
  public URI toUri() {
    getFileSystem.simulate(this);
    try {
      URI uri = new URI("file", "", toAbsolutePath().toString(), null);
      return getFileSystem.provider().withFinalSlash(uri, this);
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Registers this path as simulated, so that `java.io` calls on the result reach the simulated
  /// file.
  @Override
  public File toFile() {
    getFileSystem.simulate(this);
    return new File(toAbsolutePath().toString());
  }

  @Override
  public Path toAbsolutePath() {
    return wrap(Path.of("/").resolve(text));
  }

  @Override
  public Path toRealPath(LinkOption... options) throws IOException {
    getFileSystem.provider().checkAccess(this);
    return toAbsolutePath().normalize();
  }

  @Override
  public WatchKey register(
      WatchService watcher, WatchEvent.Kind<?>[] events, WatchEvent.Modifier... modifiers)
      throws IOException {
    if (Objects.requireNonNull(watcher) instanceof SimWatchService service) {
      return service.register(this, getFileSystem.provider().directory(this), events, modifiers);
    }
    throw new ProviderMismatchException("the watch service was created outside the run");
  }

  @Override
  public int compareTo(Path other) {
    return toString().compareTo(Keys.withForwardSlashes(textOf(other).toString()));
  }

  /// Hashes only the path's text, so that the result is the same in every JVM.
  @Override
  public int hashCode() {
    return toString().hashCode();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SimPath simPath
        && simPath.getFileSystem.equals(getFileSystem)
        && simPath.toString().equals(toString());
  }

  @Override
  public String toString() {
    return Keys.withForwardSlashes(text.toString());
  }
}
