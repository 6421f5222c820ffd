package dev.dcore.kernel.testing;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.StandardCopyOption;
import java.nio.file.WatchService;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.StreamSupport;

/// A file system in memory that refuses what Windows refuses to the JDK.
///
/// Jimfs provides Windows's paths: drive letters, backslashes, names that ignore case, and access
/// control lists instead of POSIX modes. This layer adds the rest:
///
/// - A directory cannot be opened.
/// - An atomic move cannot replace an open file, and a directory with an open file cannot move.
/// - Locks are mandatory ([WindowsChannel]).
/// - Symbolic links need a privilege.
/// - Files have no key, and creation times do not tell them apart.
/// - A file that is created without an access control list is open to the group `Users`.
///
/// As on Windows, a file that is open as a channel can be renamed and deleted.
public final class WindowsLike extends FileSystem {
  private final FileSystem jimfs =
      Jimfs.newFileSystem(
          Configuration.windows().toBuilder()
              .setAttributeViews("basic", "owner", "dos", "acl")
              .setDefaultAttributeValue(
                  "owner:owner",
                  ProcessHandle.current().info().user().orElse(System.getProperty("user.name")))
              .build());

  private final FileSystemProvider inner = jimfs.provider();
  private final Provider provider = new Provider();
  private final List<WindowsChannel> channels = new CopyOnWriteArrayList<>();
  private final Semaphore refusedMoves = new Semaphore(0);

  /// Returns an existing directory.
  public Path directory() {
    return getPath("C:\\work");
  }

  /// Returns the names under which the channels that are still open were opened.
  public List<String> openFiles() {
    return channels.stream().map(WindowsChannel::toString).toList();
  }

  /// Returns a semaphore that gains a permit whenever a move fails because a file is open.
  public Semaphore refusedMoves() {
    return refusedMoves;
  }

  @Override
  public FileSystemProvider provider() {
    return provider;
  }

  @Override
  public void close() throws IOException {
    jimfs.close();
  }

  @Override
  public boolean isOpen() {
    return jimfs.isOpen();
  }

  @Override
  public boolean isReadOnly() {
    return false;
  }

  @Override
  public String getSeparator() {
    return jimfs.getSeparator();
  }

  @Override
  public Iterable<Path> getRootDirectories() {
    return wrapAll(jimfs.getRootDirectories());
  }

  @Override
  public Iterable<FileStore> getFileStores() {
    return jimfs.getFileStores();
  }

  @Override
  public Set<String> supportedFileAttributeViews() {
    return jimfs.supportedFileAttributeViews();
  }

  @Override
  public Path getPath(String first, String... more) {
    return wrap(jimfs.getPath(first, more));
  }

  @Override
  public PathMatcher getPathMatcher(String pattern) {
    return jimfs.getPathMatcher(pattern);
  }

  @Override
  public UserPrincipalLookupService getUserPrincipalLookupService() {
    return jimfs.getUserPrincipalLookupService();
  }

  @Override
  public WatchService newWatchService() {
    throw new UnsupportedOperationException();
  }

  private Path wrap(Path path) {
    return (Path)
        Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {Path.class}, new Wrapped(this, path));
  }

  private List<Path> wrapAll(Iterable<Path> paths) {
    return StreamSupport.stream(paths.spliterator(), false).map(this::wrap).toList();
  }

  private static Path bare(Path path) {
    return Proxy.isProxyClass(path.getClass())
        ? ((Wrapped) Proxy.getInvocationHandler(path)).path()
        : path;
  }

  /// Wraps a Jimfs path so that `getFileSystem` returns this file system.
  private record Wrapped(WindowsLike system, Path path) implements InvocationHandler {
    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
      if (method.getName().equals("getFileSystem")) {
        return system;
      }
      if (method.isDefault()) {
        return InvocationHandler.invokeDefault(proxy, method, arguments);
      }
      if (arguments != null && arguments[0] instanceof Path other) {
        arguments[0] = bare(other);
      }
      try {
        Object result = method.invoke(path, arguments);
        return result instanceof Path other ? system.wrap(other) : result;
      } catch (InvocationTargetException e) {
        throw e.getCause();
      }
    }
  }

  private record Attributes(
      FileTime lastModifiedTime,
      FileTime lastAccessTime,
      FileTime creationTime,
      boolean isRegularFile,
      boolean isDirectory,
      boolean isSymbolicLink,
      boolean isOther,
      long size,
      Object fileKey)
      implements BasicFileAttributes {}

  private record Listing(List<Path> paths) implements DirectoryStream<Path> {
    @Override
    public Iterator<Path> iterator() {
      return paths.iterator();
    }

    @Override
    public void close() {}
  }

  /// Its methods are synchronized so that no file can be opened between a check and the move.
  private final class Provider extends FileSystemProvider {
    @Override
    public synchronized FileChannel newFileChannel(
        Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
        throws IOException {
      Path file = bare(path);
      if (Files.isDirectory(file)) {
        throw new AccessDeniedException(path.toString());
      }
      boolean isNew = Files.notExists(file);
      FileChannel opened = inner.newFileChannel(file, options);
      if (isNew) {
        initialize(file, attributes);
      }
      WindowsChannel channel = new WindowsChannel(opened, path.toString(), key(file), channels);
      channels.add(channel);
      return channel;
    }

    @Override
    public SeekableByteChannel newByteChannel(
        Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
        throws IOException {
      return newFileChannel(path, options, attributes);
    }

    @Override
    public synchronized void createDirectory(Path directory, FileAttribute<?>... attributes)
        throws IOException {
      inner.createDirectory(bare(directory));
      initialize(bare(directory), attributes);
    }

    private void initialize(Path file, FileAttribute<?>... attributes) throws IOException {
      AclEntry users =
          AclEntry.newBuilder()
              .setType(AclEntryType.ALLOW)
              .setPrincipal(getUserPrincipalLookupService().lookupPrincipalByGroupName("Users"))
              .setPermissions(AclEntryPermission.READ_DATA)
              .build();
      Files.setAttribute(file, "acl:acl", List.of(users));
      for (FileAttribute<?> attribute : attributes) {
        Files.setAttribute(file, attribute.name(), attribute.value());
      }
    }

    @Override
    public synchronized void move(Path from, Path to, CopyOption... options) throws IOException {
      boolean atomic = List.of(options).contains(StandardCopyOption.ATOMIC_MOVE);
      if ((atomic && isOpen(bare(to))) || (Files.isDirectory(from) && isOpen(bare(from)))) {
        refusedMoves.release();
        throw new AccessDeniedException(from.toString(), to.toString(), null);
      }
      if (atomic && Files.isDirectory(to)) {
        throw new AccessDeniedException(from.toString(), to.toString(), null);
      }
      CopyOption[] replace = {StandardCopyOption.REPLACE_EXISTING};
      inner.move(bare(from), bare(to), atomic ? replace : options);
    }

    /// Returns whether the file, or any file below it, is open.
    private boolean isOpen(Path file) throws IOException {
      if (Files.notExists(file)) {
        return false;
      }
      try (var below = Files.walk(file)) {
        for (Path each : below.toList()) {
          Object key = key(each);
          if (channels.stream().anyMatch(channel -> channel.isOf(key))) {
            return true;
          }
        }
      }
      return false;
    }

    private Object key(Path file) throws IOException {
      return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    }

    @Override
    public void createSymbolicLink(Path link, Path target, FileAttribute<?>... attributes)
        throws IOException {
      throw new FileSystemException(link.toString(), null, "A required privilege is not held");
    }

    @Override
    public <A extends BasicFileAttributes> A readAttributes(
        Path path, Class<A> type, LinkOption... options) throws IOException {
      A found = inner.readAttributes(bare(path), type, options);
      return type.cast(
          new Attributes(
              found.lastModifiedTime(),
              found.lastAccessTime(),
              FileTime.fromMillis(0),
              found.isRegularFile(),
              found.isDirectory(),
              false,
              false,
              found.size(),
              null));
    }

    @Override
    public DirectoryStream<Path> newDirectoryStream(
        Path directory, DirectoryStream.Filter<? super Path> filter) throws IOException {
      List<Path> accepted = new ArrayList<>();
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(bare(directory))) {
        for (Path entry : wrapAll(entries)) {
          if (filter.accept(entry)) {
            accepted.add(entry);
          }
        }
      }
      return new Listing(accepted);
    }

    @Override
    public synchronized void delete(Path path) throws IOException {
      inner.delete(bare(path));
    }

    @Override
    public void copy(Path from, Path to, CopyOption... options) throws IOException {
      inner.copy(bare(from), bare(to), options);
    }

    @Override
    public boolean isSameFile(Path one, Path other) throws IOException {
      return inner.isSameFile(bare(one), bare(other));
    }

    @Override
    public boolean isHidden(Path path) throws IOException {
      return inner.isHidden(bare(path));
    }

    @Override
    public FileStore getFileStore(Path path) throws IOException {
      return inner.getFileStore(bare(path));
    }

    @Override
    public void checkAccess(Path path, AccessMode... modes) throws IOException {
      inner.checkAccess(bare(path), modes);
    }

    @Override
    public <V extends FileAttributeView> V getFileAttributeView(
        Path path, Class<V> type, LinkOption... options) {
      return inner.getFileAttributeView(bare(path), type, options);
    }

    @Override
    public Map<String, Object> readAttributes(Path path, String names, LinkOption... options)
        throws IOException {
      return inner.readAttributes(bare(path), names, options);
    }

    @Override
    public void setAttribute(Path path, String name, Object value, LinkOption... options)
        throws IOException {
      inner.setAttribute(bare(path), name, value, options);
    }

    @Override
    public String getScheme() {
      return "windows-like";
    }

    @Override
    public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
      throw new UnsupportedOperationException();
    }

    @Override
    public FileSystem getFileSystem(URI uri) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Path getPath(URI uri) {
      throw new UnsupportedOperationException();
    }
  }
}
