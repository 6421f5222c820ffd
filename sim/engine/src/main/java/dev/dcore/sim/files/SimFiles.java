package dev.dcore.sim.files;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_DELETE;

import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.threads.Stacks;
import java.io.FileDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotLinkException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The `java.nio.file` provider for a simulated [FileTree]. It also accepts paths of the default
/// file system. Reads of such a path go to the real provider, unless the simulation has created,
/// changed or deleted the file.
///
/// The tree identifies a file by its *key*, which is its absolute, normalized path without the
/// leading slash.
public final class SimFiles extends FileSystemProvider {
  static final String SCHEME = "simulated";

  private static final FileSystemProvider REAL = FileSystems.getDefault().provider();

  /// Maps the descriptors of open `java.io` streams to their simulated channels.
  final Map<FileDescriptor, SimChannel> streams = new LinkedHashMap<>();

  final MemoryMaps maps;
  final DiskCalls calls;
  private final FileTree tree;
  private final Names names;
  private final RealInodes inodes = new RealInodes();
  private final Choices choices;

  /// The order of directory entries, chosen at random when it is first needed.
  private @Nullable Comparator<String> order;

  SimFiles(FileTree tree, Choices choices, Supplier<@Nullable DiskUser> caller) {
    this.tree = tree;
    this.choices = choices;
    this.maps = new MemoryMaps(tree);
    this.calls = new DiskCalls(caller);
    this.names = new Names(tree, calls);
  }

  /// Creates the provider for a simulated machine.
  ///
  /// @param caller supplies the simulated process to which the calling thread belongs
  public static SimFiles of(Overlay tree, Supplier<@Nullable DiskUser> caller) {
    return new SimFiles(tree, tree.choices, caller);
  }

  /// Removes the memory mappings of a process that has ended. Whatever it wrote to mapped memory
  /// becomes unsynced file data.
  public void onProcessEnded() {
    maps.removeEnded();
  }

  static UnsupportedOperationException unsupported(String what) {
    return new UnsupportedOperationException("simulated files do not support " + what);
  }

  /// Whether a default-file-system path with this name refers to a simulated file.
  boolean covers(String name, boolean changes) {
    if (tree.needsWalk(name)) {
      // Treat `dir/..` as simulated if `dir` is, because the real file system cannot resolve it.
      String text = Keys.withForwardSlashes(name).concat("/");
      for (int at = text.indexOf("/../"); at >= 0; at = text.indexOf("/../", at + 1)) {
        if (tree.covers(tree.key(name.substring(0, at)), false)) {
          return true;
        }
      }
    }
    return tree.covers(tree.key(name), changes);
  }

  private boolean isReal(Path path) {
    return !(path instanceof SimPath) && !covers(path.toString(), false);
  }

  private Overlay overlay() {
    if (tree instanceof Overlay overlay) {
      return overlay;
    }
    throw new UnsupportedOperationException(
        "links are simulated only in a process: start the code with Simulated.machine");
  }

  private static boolean followLinks(CopyOption[] options) {
    return !List.of(options).contains(NOFOLLOW_LINKS);
  }

  private static int initialMode(int defaultMode, FileAttribute<?>[] attributes) {
    int mode = defaultMode;
    for (FileAttribute<?> each : attributes) {
      if (!each.name().matches("(posix|unix):permissions")) {
        throw new UnsupportedOperationException(
            "'" + each.name() + "' not supported as initial attribute");
      }
      mode = Stat.modeOf((Set<?>) each.value());
    }
    return mode & ~Metadata.UMASK;
  }

  private void onCreated(String key, int mode) throws IOException {
    Metadata fileMetadata = tree.metadata(key);
    fileMetadata.mode = mode;
    fileMetadata.onCreated(calls.now());
    names.onEntry(ENTRY_CREATE, key);
  }

  /// Creates a durable file and its parent directories, like [Overlay#load]. In addition, this
  /// updates timestamps and sends watch events, so that a running process notices the change.
  public void load(String name, byte[] content) {
    try {
      String key = names.key(Path.of(name).normalize(), true);
      List<String> created = new ArrayList<>();
      for (String each = key; !each.isEmpty() && !tree.exists(each); each = FileTree.parent(each)) {
        created.addFirst(each);
      }
      overlay().load(Keys.name(key), content);
      for (String each : created) {
        onCreated(each, tree.metadata(each).mode);
      }
      names.locate(key).onWritten(calls.now());
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  // ----------------------------------------------------------------------------------------- files

  OpenFile open(Path path, Collection<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    options.forEach(Objects::requireNonNull);
    if (options.contains(APPEND) && options.contains(READ)) {
      throw new IllegalArgumentException("READ + APPEND not allowed");
    } else if (options.contains(APPEND) && options.contains(TRUNCATE_EXISTING)) {
      throw new IllegalArgumentException("APPEND + TRUNCATE_EXISTING not allowed");
    }
    int mode = initialMode(0666, attributes);
    boolean writes = options.contains(WRITE) || options.contains(APPEND);
    boolean exclusive = writes && options.contains(CREATE_NEW);
    boolean followLinks =
        !exclusive && !options.contains(NOFOLLOW_LINKS) && !options.contains(DELETE_ON_CLOSE);
    String key = names.key(path, followLinks);
    boolean creates = exclusive || (writes && options.contains(CREATE) && !tree.exists(key));
    if (creates) {
      calls.change(tree.disk(key), path.toString());
      key = exclusive ? names.requireUnused(path) : names.creatable(path, followLinks);
      if (!tree.exists(key)) {
        tree.createFile(key);
        onCreated(key, mode);
      }
    }
    if (!tree.isFile(names.existing(path, followLinks)) && writes) {
      throw Names.failure(path, "Is a directory");
    } else if (tree.target(key) != null) {
      throw new IOException(Names.LOOP + " (NOFOLLOW_LINKS specified)");
    }
    Metadata fileMetadata = writes ? names.locate(key) : tree.metadata(key);
    OpenFile file = new OpenFile(tree, calls, maps, key, fileMetadata, options);
    try {
      if (writes && options.contains(TRUNCATE_EXISTING)) {
        if (file.size() == 0 && !creates) {
          fileMetadata.onWritten(calls.now());
        }
        file.resize(0);
      }
      // As on Unix, the file is unlinked immediately, so a crash leaves no file behind.
      if (options.contains(DELETE_ON_CLOSE) && tree.isFile(key)) {
        delete(path);
      }
    } catch (IOException e) {
      file.close();
      throw e;
    }
    DiskUser user = calls.caller();
    if (user != null && (creates || (writes && options.contains(TRUNCATE_EXISTING)))) {
      user.onFileEmpty();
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
    return !changes && isReal(path) && !tree.isDirectory(tree.key(path.toString()))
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
    for (OpenOption each : options) {
      if (each.equals(WRITE) || each.equals(APPEND)) {
        throw new UnsupportedOperationException("'" + each + "' not allowed");
      }
    }
    return isReal(path) && options.length == 0
        ? REAL.newInputStream(path)
        : Channels.newInputStream(new SimChannel(open(path, List.of(options)), false));
  }

  @Override
  public OutputStream newOutputStream(Path path, OpenOption... options) throws IOException {
    List<OpenOption> openOptions =
        new ArrayList<>(
            options.length == 0 ? List.of(CREATE, TRUNCATE_EXISTING) : List.of(options));
    if (openOptions.contains(READ)) {
      throw new IllegalArgumentException("READ not allowed");
    }
    openOptions.add(WRITE);
    return Channels.newOutputStream(new SimChannel(open(path, openOptions), false));
  }

  @Override
  public void copy(Path source, Path target, CopyOption... options) throws IOException {
    reject(ATOMIC_MOVE, options);
    String from = names.existingOrNoSuchFile(source, followLinks(options));
    String to = names.creatable(target, false);
    if (isSame(from, to)) {
      return;
    }
    // Read a real file's metadata directly. `tree.metadata` would copy the whole file to the
    // simulated disk.
    Metadata original =
        hasRealAttributes(source, false) ? Overlay.realMetadata(from) : tree.metadata(from);
    if (tree.exists(to) && List.of(options).contains(REPLACE_EXISTING)) {
      delete(target);
    }
    String _ = names.requireUnused(target);
    if (original.target != null) {
      createSymbolicLink(target, Path.of(original.target));
      return;
    } else if (tree.isDirectory(from)) {
      createDirectory(target);
    } else {
      try (InputStream in = newInputStream(source);
          OutputStream out = newOutputStream(target)) {
        out.write(in.readAllBytes());
      }
    }
    tree.metadata(to).mode = original.mode & ~Metadata.UMASK;
    if (List.of(options).contains(COPY_ATTRIBUTES)) {
      tree.metadata(to).copyFrom(original);
    }
  }

  private static void reject(CopyOption unsupported, CopyOption[] options) {
    if (List.of(options).contains(unsupported)) {
      throw new UnsupportedOperationException("Unsupported copy option: " + unsupported);
    }
  }

  // ----------------------------------------------------------------------------------------- names

  @Override
  public DirectoryStream<Path> newDirectoryStream(
      Path directory, DirectoryStream.Filter<? super Path> filter) throws IOException {
    String key = names.directory(directory);
    List<Path> whenOpened = entries(directory, key);
    long changes = names.entryChanges();
    // List the directory again if entries have changed since the stream was opened. If the
    // directory no longer exists under this key, use the original entries.
    return new Listing(
        () ->
            changes == names.entryChanges() || !tree.isDirectory(key)
                ? whenOpened
                : entries(directory, key),
        filter);
  }

  /// Lists a directory in pseudo-random order, as a real file system would. As an exception,
  /// dcore's own code in a `LocalCluster` gets alphabetical order.
  private List<Path> entries(Path directory, String key) {
    List<String> entries = new ArrayList<>(tree.children(key));
    if (entries.size() > 1
        && (tree instanceof Overlay || (calls.caller() != null && Stacks.isUsedByUser()))) {
      order = order != null ? order : Listing.order(choices.choice("listing-order").bits());
      entries.sort(order);
    }
    return entries.stream().map(directory::resolve).toList();
  }

  Metadata directory(Path path) throws IOException {
    return tree.metadata(names.directory(path));
  }

  /// Waits for the simulated disk latency of creating a file, and returns the file's key. Checks
  /// that the name is unused both before and after the wait.
  private String beforeCreation(Path path) throws IOException {
    calls.change(tree.disk(names.requireUnused(path)), path.toString());
    return names.requireUnused(path);
  }

  @Override
  public void createDirectory(Path directory, FileAttribute<?>... attributes) throws IOException {
    int mode = initialMode(0777, attributes);
    String key = beforeCreation(directory);
    tree.createDirectory(key);
    onCreated(key, mode);
  }

  @Override
  public void delete(Path path) throws IOException {
    calls.change(tree.disk(names.existing(path, false)), path.toString());
    String key = names.existing(path, false);
    if (!tree.children(key).isEmpty()) {
      throw new DirectoryNotEmptyException(path.toString());
    } else if (!tree.isFile(key)) {
      tree.metadata(key).onDeleted();
    }
    tree.delete(key);
    names.onEntry(ENTRY_DELETE, key);
  }

  /// Moves a file or directory. As in the JDK, a non-atomic move with `REPLACE_EXISTING` deletes
  /// the target in a separate step first.
  @Override
  public void move(Path source, Path target, CopyOption... options) throws IOException {
    reject(COPY_ATTRIBUTES, options);
    String from = names.existingOrNoSuchFile(source, false);
    String to = names.creatable(target, false);
    boolean atomic = List.of(options).contains(ATOMIC_MOVE);
    if (isSame(from, to)) {
      return;
    } else if (!atomic && !List.of(options).contains(REPLACE_EXISTING)) {
      String _ = names.requireUnused(target);
    }
    String error = "";
    if (to.startsWith(FileTree.prefix(from))) {
      error = "Invalid argument";
    } else if (atomic && tree.exists(to) && tree.isFile(to) != tree.isFile(from)) {
      error = tree.isFile(to) ? Names.NOT_A_DIRECTORY : "Is a directory";
    } else if (atomic && !tree.children(to).isEmpty()) {
      error = "Directory not empty";
    }
    if (!error.isEmpty()) {
      throw new FileSystemException(source.toString(), target.toString(), error);
    }
    if (tree.isDirectory(to) || (tree.isFile(to) && !atomic && calls.faultsApply())) {
      delete(target);
    }
    calls.change(tree.disk(to), source.toString());
    if (!tree.disk(from).equals(tree.disk(to))) {
      // A move between disks copies the file, so first apply any writes to mapped memory.
      maps.flush(tree.metadata(from), 0, Long.MAX_VALUE);
    }
    tree.move(names.existing(source, false), to);
    Metadata moved = names.locate(to);
    moved.changed = calls.now();
    moved.renamedTo = to;
    calls.note("renames " + Keys.name(from) + " to " + Keys.name(to), false);
    names.onEntry(ENTRY_DELETE, from);
    names.onEntry(ENTRY_CREATE, to);
    calls.onStep(DiskUser.Step.AFTER_RENAME, Keys.name(from));
  }

  /// Returns the URI with a trailing slash if and only if the path is a directory.
  URI withFinalSlash(URI uri, Path path) {
    String bare = uri.toASCIIString().replaceFirst("/$", "");
    return URI.create(Files.isDirectory(path) ? bare.concat("/") : bare);
  }

  // ----------------------------------------------------------------------------------------- links

  @Override
  public void createSymbolicLink(Path link, Path target, FileAttribute<?>... attributes)
      throws IOException {
    Overlay overlay = overlay();
    if (attributes.length > 0) {
      throw unsupported("initial attributes for symbolic links");
    } else if (target.toString().isEmpty()) {
      throw new NoSuchFileException(link.toString());
    }
    String key = beforeCreation(link);
    overlay.createSymbolicLink(key, target.toString());
    onCreated(key, 0777);
  }

  @Override
  public void createLink(Path link, Path existing) throws IOException {
    Overlay overlay = overlay();
    String key = beforeCreation(link);
    String file = names.existing(existing, false);
    if (tree.isDirectory(file)) {
      throw new FileSystemException(
          link.toString(), existing.toString(), "Operation not permitted");
    }
    overlay.createLink(key, file);
    names.onEntry(ENTRY_CREATE, key);
  }

  @Override
  public Path readSymbolicLink(Path link) throws IOException {
    if (isReal(link)) {
      return REAL.readSymbolicLink(link);
    }
    String target = tree.target(names.existing(link, false));
    if (target == null) {
      throw new NotLinkException(link.toString());
    }
    return Path.of(target);
  }

  /// Returns the real path, resolving only simulated links. Real links, such as macOS's `/tmp` or
  /// `/var`, are not resolved, because a simulated file exists only under the path by which it was
  /// created.
  Path realPath(Path path, LinkOption... options) throws IOException {
    String key = names.existing(path, followLinks(options));
    boolean resolves = followLinks(options) && tree.needsWalk(path.toString());
    return (resolves ? Path.of(Keys.name(key)) : path).toAbsolutePath().normalize();
  }

  /// Resolves as much of an absolute path as exists.
  Path canonical(Path path) throws IOException {
    Path parent = path.getParent();
    if (parent == null || !covers(path.toString(), false)) {
      return path.normalize();
    }
    return exists(path)
        ? realPath(path)
        : canonical(parent).resolve(path.getFileName()).normalize();
  }

  private boolean isSame(String existing, String other) throws IOException {
    return existing.equals(other)
        || (tree.covers(existing, false)
            && tree.covers(other, false)
            && tree.isFile(other)
            && tree.metadata(existing).equals(tree.metadata(other)));
  }

  @Override
  public boolean isSameFile(Path one, Path other) throws IOException {
    if (other.equals(one)) {
      return true;
    } else if (!(other instanceof SimPath) && !other.getFileSystem().provider().equals(REAL)) {
      return false;
    } else if (isReal(one) && isReal(other)) {
      return REAL.isSameFile(one, other);
    }
    return (tree instanceof Overlay || !isReal(other))
        && isSame(names.existing(one, true), names.existing(other, true));
  }

  // ------------------------------------------------------------------------------------ attributes

  @Override
  public void checkAccess(Path path, AccessMode... modes) throws IOException {
    String key = names.existingOrNoSuchFile(path, true);
    if (List.of(modes).contains(AccessMode.EXECUTE) && tree.isFile(key)) {
      Metadata fileMetadata = isReal(path) ? Overlay.realMetadata(key) : tree.metadata(key);
      if ((fileMetadata.mode & 0111) == 0) {
        throw new AccessDeniedException(path.toString());
      }
    }
  }

  @Override
  public boolean exists(Path path, LinkOption... options) {
    try {
      return tree.exists(names.key(path, followLinks(options)));
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public FileStore getFileStore(Path path) throws IOException {
    calls.onStep(DiskUser.Step.OTHER, path.toString());
    return new SimStore(
        tree.disk(names.existing(path, true)), path.getFileSystem().supportedFileAttributeViews());
  }

  /// Returns whether a path's attributes should be read from the real file system. Windows has no
  /// POSIX attributes, so there they are simulated even for a real file.
  private boolean hasRealAttributes(Path path, boolean posix) {
    return isReal(path)
        && !tree.hasMetadata(tree.key(path.toString()))
        && !(posix && Keys.ON_WINDOWS);
  }

  private static boolean hasView(Path path, String view) {
    return path instanceof SimPath
        ? view.equals("basic") || view.equals("owner")
        : SimAttributeView.NAMES.contains(view);
  }

  SimAttributeView view(Path path, String view, LinkOption... options) {
    if (!hasView(path, view)) {
      throw new UnsupportedOperationException("View '" + view + "' not available");
    }
    return new SimAttributeView(view, names, path, followLinks(options));
  }

  private static String viewOf(String attribute) {
    return attribute.contains(":") ? attribute.substring(0, attribute.indexOf(':')) : "basic";
  }

  @Override
  public <A extends BasicFileAttributes> A readAttributes(
      Path path, Class<A> type, LinkOption... options) throws IOException {
    if (hasRealAttributes(path, type == PosixFileAttributes.class)) {
      return type.cast(RealAttributes.of(REAL.readAttributes(path, type, options), inodes));
    } else if (type != BasicFileAttributes.class
        && (!type.isAssignableFrom(Stat.class) || path instanceof SimPath)) {
      throw unsupported(type.getSimpleName());
    }
    return type.cast(names.stat(names.existingOrNoSuchFile(path, followLinks(options))));
  }

  @Override
  public Map<String, Object> readAttributes(Path path, String list, LinkOption... options)
      throws IOException {
    return hasRealAttributes(path, list.matches("(unix|posix):.*"))
        ? RealAttributes.of(
            REAL.readAttributes(path, list, options),
            readAttributes(path, BasicFileAttributes.class, options))
        : view(path, viewOf(list), options).get(list.substring(list.indexOf(':') + 1));
  }

  @Override
  public void setAttribute(Path path, String name, Object value, LinkOption... options)
      throws IOException {
    view(path, viewOf(name), options).set(name.substring(name.indexOf(':') + 1), value);
  }

  @Override
  public <V extends FileAttributeView> @Nullable V getFileAttributeView(
      Path path, Class<V> type, LinkOption... options) {
    int index = SimAttributeView.TYPES.indexOf(type);
    String view = index < 0 ? "" : SimAttributeView.NAMES.get(index);
    return hasView(path, view) ? type.cast(view(path, view, options)) : null;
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
    throw unsupported("URIs");
  }

  @Override
  public FileSystem getFileSystem(URI uri) {
    throw unsupported("URIs");
  }

  @Override
  public Path getPath(URI uri) {
    throw unsupported("URIs");
  }
}
