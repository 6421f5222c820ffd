package dev.dcore.sim.files;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.dcore.sim.persistence.DirectFiles;
import java.io.FileDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.NotLinkException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The operations on a [FileTree]: files and directories, without links. It also takes real paths,
/// and leaves reading to the real file system where the tree does not cover them.
public final class SimFiles extends FileSystemProvider {
  static final String SCHEME = "simulated";

  private static final FileSystemProvider REAL = FileSystems.getDefault().provider();

  /// The open files of `java.io`.
  final Map<FileDescriptor, SimChannel> streams = new LinkedHashMap<>();

  /// By a file's handle, or by a directory's key.
  final Map<Object, Metadata> metadata = new LinkedHashMap<>();

  private final FileTree tree;
  private final DiskCalls calls;

  SimFiles(FileTree tree, Supplier<@Nullable DiskUser> caller) {
    this.tree = tree;
    this.calls = new DiskCalls(caller);
  }

  /// @param caller gives the calling thread's process
  public static SimFiles of(Overlay tree, Supplier<@Nullable DiskUser> caller) {
    SimFiles files = new SimFiles(tree, caller);
    tree.whenFreed(files.metadata::remove);
    return files;
  }

  static UnsupportedOperationException lacks(String what) {
    return new UnsupportedOperationException("simulated files have no " + what);
  }

  /// Whether a real path of this name means a simulated file.
  boolean covers(String name, boolean changes) {
    return tree.covers(tree.key(name), changes);
  }

  private boolean isReal(Path path) {
    return !(path instanceof SimPath) && !covers(path.toString(), false);
  }

  private String key(Path path) {
    return tree.key(path.toString());
  }

  private String existing(Path path) throws IOException {
    String key = key(path);
    if (!tree.exists(key)) {
      throw missing(path, key);
    }
    return key;
  }

  private IOException missing(Path path, String key) {
    for (String above = FileTree.parent(key); !above.isEmpty(); above = FileTree.parent(above)) {
      if (tree.isFile(above)) {
        return new FileSystemException(path.toString(), null, "Not a directory");
      }
    }
    return new NoSuchFileException(path.toString());
  }

  /// The key of a name that is about to be made.
  private String fresh(Path path, boolean replaces) throws IOException {
    String key = key(path);
    if (!tree.isDirectory(FileTree.parent(key))) {
      throw missing(path, key);
    } else if (tree.exists(key) && !replaces) {
      throw new FileAlreadyExistsException(path.toString());
    }
    return key;
  }

  private Metadata metadataOf(String key) throws IOException {
    DirectFiles.Open file = tree.find(key);
    return metadata.computeIfAbsent(file == null ? key : file, _ -> new Metadata(file == null));
  }

  private void onCreated(String key, FileAttribute<?>... attributes) throws IOException {
    Metadata own = metadataOf(key);
    own.modifiedMillis = calls.wallMillis();
    for (FileAttribute<?> each : attributes) {
      if (each.value() instanceof Set<?> permissions) {
        own.permissions.clear();
        permissions.forEach(permission -> own.permissions.add((PosixFilePermission) permission));
      }
    }
  }

  // ----------------------------------------------------------------------------------------- files

  OpenFile open(Path path, Collection<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    if (options.contains(APPEND)
        && (options.contains(READ) || options.contains(TRUNCATE_EXISTING))) {
      throw new IllegalArgumentException("APPEND goes with neither READ nor TRUNCATE_EXISTING");
    }
    boolean writes = options.contains(WRITE) || options.contains(APPEND);
    String key = key(path);
    boolean exclusive = options.contains(CREATE_NEW);
    if (writes && (exclusive || (options.contains(CREATE) && !tree.exists(key)))) {
      calls.change(tree.disk(key), path.toString());
      if (!tree.exists(fresh(path, !exclusive))) {
        tree.createFile(key);
        onCreated(key, attributes);
      }
    }
    if (!tree.isFile(existing(path)) && writes) {
      throw new FileSystemException(path.toString(), null, "Is a directory");
    }
    OpenFile file = new OpenFile(tree, calls, key, metadataOf(key), options);
    if (writes && options.contains(TRUNCATE_EXISTING)) {
      file.resize(0);
    }
    return file;
  }

  @Override
  public FileChannel newFileChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    return channel(path, options, true, attributes);
  }

  private FileChannel channel(
      Path path,
      Set<? extends OpenOption> options,
      boolean interruptible,
      FileAttribute<?>... attributes)
      throws IOException {
    boolean changes = List.of(WRITE, APPEND, DELETE_ON_CLOSE).stream().anyMatch(options::contains);
    return !changes && isReal(path) && !tree.isDirectory(key(path))
        ? REAL.newFileChannel(path, options, attributes)
        : new SimChannel(open(path, options, attributes), interruptible);
  }

  @Override
  public SeekableByteChannel newByteChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    return channel(path, options, false, attributes);
  }

  @Override
  public InputStream newInputStream(Path path, OpenOption... options) throws IOException {
    return isReal(path) && options.length == 0
        ? REAL.newInputStream(path)
        : Channels.newInputStream(new SimChannel(open(path, List.of(options)), false));
  }

  @Override
  public OutputStream newOutputStream(Path path, OpenOption... options) throws IOException {
    List<OpenOption> all =
        new ArrayList<>(
            options.length == 0 ? List.of(CREATE, TRUNCATE_EXISTING) : List.of(options));
    all.add(WRITE);
    return Channels.newOutputStream(new SimChannel(open(path, all), false));
  }

  @Override
  public void copy(Path source, Path target, CopyOption... options) throws IOException {
    String from = existing(source);
    if (isSameFile(source, target)) {
      return;
    }
    if (tree.exists(fresh(target, List.of(options).contains(REPLACE_EXISTING)))) {
      delete(target);
    }
    if (tree.isDirectory(from)) {
      createDirectory(target);
      return;
    }
    try (InputStream in = newInputStream(source);
        OutputStream out = newOutputStream(target)) {
      out.write(in.readAllBytes());
    }
  }

  // ----------------------------------------------------------------------------------------- names

  @Override
  public DirectoryStream<Path> newDirectoryStream(
      Path directory, DirectoryStream.Filter<? super Path> filter) throws IOException {
    String key = existing(directory);
    if (tree.isFile(key)) {
      throw new NotDirectoryException(directory.toString());
    }
    List<Path> entries = new ArrayList<>();
    for (String name : tree.children(key)) {
      if (filter.accept(directory.resolve(name))) {
        entries.add(directory.resolve(name));
      }
    }
    return new DirectoryStream<>() {
      @Override
      public Iterator<Path> iterator() {
        return entries.iterator();
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public void createDirectory(Path directory, FileAttribute<?>... attributes) throws IOException {
    calls.change(tree.disk(fresh(directory, false)), directory.toString());
    String key = fresh(directory, false);
    tree.createDirectory(key);
    metadata.remove(key);
    onCreated(key, attributes);
  }

  @Override
  public void delete(Path path) throws IOException {
    calls.change(tree.disk(existing(path)), path.toString());
    String key = existing(path);
    if (!tree.children(key).isEmpty()) {
      throw new DirectoryNotEmptyException(path.toString());
    }
    tree.delete(key);
  }

  /// As the JDK, it first deletes a target that it may replace, unless the move is atomic.
  @Override
  public void move(Path source, Path target, CopyOption... options) throws IOException {
    String from = existing(source);
    boolean atomic = List.of(options).contains(ATOMIC_MOVE);
    if (isSameFile(source, target)) {
      return;
    }
    String to = fresh(target, atomic || List.of(options).contains(REPLACE_EXISTING));
    String refusal = "";
    if (to.startsWith(FileTree.prefix(from))) {
      refusal = "Invalid argument";
    } else if (atomic && tree.exists(to) && tree.isFile(to) != tree.isFile(from)) {
      refusal = tree.isFile(to) ? "Not a directory" : "Is a directory";
    }
    if (!refusal.isEmpty()) {
      throw new FileSystemException(source.toString(), target.toString(), refusal);
    }
    if (tree.isDirectory(to) || (tree.isFile(to) && !atomic && calls.feels())) {
      delete(target);
    }
    calls.change(tree.disk(to), source.toString());
    tree.move(existing(source), to);
  }

  @Override
  public void createSymbolicLink(Path link, Path target, FileAttribute<?>... attributes) {
    createLink(link, target);
  }

  @Override
  public void createLink(Path link, Path existing) {
    throw new UnsupportedOperationException("a simulated disk has no links: " + link);
  }

  @Override
  public Path readSymbolicLink(Path link) throws IOException {
    if (isReal(link)) {
      return REAL.readSymbolicLink(link);
    }
    String _ = existing(link);
    throw new NotLinkException(link.toString());
  }

  @Override
  public boolean isSameFile(Path one, Path other) {
    return key(one).equals(key(other));
  }

  // ------------------------------------------------------------------------------------ attributes

  @Override
  public void checkAccess(Path path, AccessMode... modes) throws IOException {
    String _ = existing(path);
  }

  @Override
  public boolean exists(Path path, LinkOption... options) {
    return tree.exists(key(path));
  }

  @Override
  public FileStore getFileStore(Path path) throws IOException {
    return new SimStore(tree.disk(existing(path)));
  }

  /// A real file of Windows gets simulated POSIX attributes.
  private boolean hasRealAttributes(Path path, boolean posix) {
    return isReal(path) && !(posix && Keys.ON_WINDOWS);
  }

  Metadata.Attributes attributes(Path path) throws IOException {
    String key = existing(path);
    DirectFiles.Open file = tree.find(key);
    return metadataOf(key).attributes(file == null ? -1 : file.length());
  }

  @Override
  public <A extends BasicFileAttributes> A readAttributes(
      Path path, Class<A> type, LinkOption... options) throws IOException {
    if (hasRealAttributes(path, type == PosixFileAttributes.class)) {
      return REAL.readAttributes(path, type, options);
    } else if (type != BasicFileAttributes.class
        && (type != PosixFileAttributes.class || path instanceof SimPath)) {
      throw lacks(type.getSimpleName());
    }
    return type.cast(attributes(path));
  }

  @Override
  public Map<String, Object> readAttributes(Path path, String names, LinkOption... options)
      throws IOException {
    boolean posix = names.matches("(unix|posix):.*");
    if (hasRealAttributes(path, posix)) {
      return REAL.readAttributes(path, names, options);
    }
    if (path instanceof SimPath && posix) {
      throw lacks("attributes " + names);
    }
    List<String> wanted = List.of(names.substring(names.indexOf(':') + 1).split(",", -1));
    Map<String, Object> all = attributes(path).byName();
    if (!wanted.contains("*") && all.keySet().retainAll(wanted) && all.size() < wanted.size()) {
      throw lacks("attributes " + names);
    }
    return all;
  }

  @Override
  public void setAttribute(Path path, String name, Object value, LinkOption... options)
      throws IOException {
    if (!name.endsWith("lastModifiedTime")) {
      throw lacks("attribute " + name);
    }
    attributes(path).fileKey().modifiedMillis = ((FileTime) value).toMillis();
  }

  @Override
  public <V extends FileAttributeView> @Nullable V getFileAttributeView(
      Path path, Class<V> type, LinkOption... options) {
    Metadata.View view = () -> attributes(path);
    boolean lacking = path instanceof SimPath && type == PosixFileAttributeView.class;
    return type.isInstance(view) && !lacking ? type.cast(view) : null;
  }

  @Override
  public boolean isHidden(Path path) {
    return String.valueOf(path.getFileName()).startsWith(".");
  }

  @Override
  public String getScheme() {
    return SCHEME;
  }

  @Override
  public FileSystem newFileSystem(URI uri, Map<String, ?> settings) {
    throw lacks("URIs");
  }

  @Override
  public FileSystem getFileSystem(URI uri) {
    throw lacks("URIs");
  }

  @Override
  public Path getPath(URI uri) {
    throw lacks("URIs");
  }
}
