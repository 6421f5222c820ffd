package dev.dcore.sim.files;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.dcore.sim.persistence.DirectFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The operations of a [SimFileSystem]: files and directories, without links, owners or times.
final class SimFiles extends FileSystemProvider {
  static final String SCHEME = "simulated";

  private final Mounts mounts;
  private final Supplier<BooleanSupplier> caller;

  /// For each file that was locked, whether its last lock still holds.
  private final Map<Mounts.Place, BooleanSupplier> locks = new LinkedHashMap<>();

  SimFiles(Mounts mounts, Supplier<BooleanSupplier> caller) {
    this.mounts = mounts;
    this.caller = caller;
  }

  static UnsupportedOperationException lacks(String what) {
    return new UnsupportedOperationException("simulated files have no " + what);
  }

  void requireWritable() throws IOException {
    if (!caller.get().getAsBoolean()) {
      throw new IOException("the process has crashed");
    }
  }

  /// A lock ends with its process.
  ///
  /// @return false when the file is locked
  boolean lock(Mounts.Place file, FileLock lock) {
    if (locks.getOrDefault(file, () -> false).getAsBoolean()) {
      return false;
    }
    BooleanSupplier lives = caller.get();
    locks.put(file, () -> lock.isValid() && lives.getAsBoolean());
    return true;
  }

  private String existing(Path path) throws NoSuchFileException {
    String key = SimPath.of(path).key();
    if (!mounts.exists(key)) {
      throw new NoSuchFileException(path.toString());
    }
    return key;
  }

  /// The key of a name that is about to be made.
  private String fresh(Path path, boolean replaces) throws IOException {
    requireWritable();
    String key = SimPath.of(path).key();
    if (!mounts.isDirectory(Mounts.parent(key))) {
      throw new NoSuchFileException(path.toString());
    }
    if (mounts.exists(key) && !replaces) {
      throw new FileAlreadyExistsException(path.toString());
    }
    if (mounts.isDirectory(key)) {
      delete(path);
    }
    return key;
  }

  @Override
  public FileChannel newFileChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    boolean writes = options.contains(WRITE) || options.contains(APPEND);
    String key = SimPath.of(path).key();
    Mounts.Place place = mounts.place(key);
    if (writes
        && (options.contains(CREATE_NEW) || (options.contains(CREATE) && !mounts.exists(key)))) {
      String _ = fresh(path, false);
      var _ = place.disk().findOrCreate(place.name());
    }
    DirectFiles.Open file = place.find();
    if (file == null) {
      String _ = existing(path);
      if (writes) {
        throw new FileSystemException(path.toString(), null, "Is a directory");
      }
    }
    FileChannel channel = new SimChannel(this, place, file, options);
    return writes && options.contains(TRUNCATE_EXISTING) ? channel.truncate(0) : channel;
  }

  @Override
  public SeekableByteChannel newByteChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    return newFileChannel(path, options, attributes);
  }

  @Override
  public DirectoryStream<Path> newDirectoryStream(
      Path directory, DirectoryStream.Filter<? super Path> filter) throws IOException {
    String key = existing(directory);
    if (mounts.isFile(key)) {
      throw new NotDirectoryException(directory.toString());
    }
    List<Path> entries = new ArrayList<>();
    for (String name : mounts.children(key)) {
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
    mounts.createDirectory(fresh(directory, false));
  }

  @Override
  public void delete(Path path) throws IOException {
    String key = existing(path);
    requireWritable();
    if (!mounts.children(key).isEmpty()) {
      throw new DirectoryNotEmptyException(path.toString());
    }
    mounts.delete(key);
  }

  @Override
  public void copy(Path source, Path target, CopyOption... options) throws IOException {
    String from = existing(source);
    String to = fresh(target, List.of(options).contains(StandardCopyOption.REPLACE_EXISTING));
    if (mounts.isFile(from)) {
      Files.write(target, mounts.read(from));
    } else {
      mounts.createDirectory(to);
    }
  }

  @Override
  public void move(Path source, Path target, CopyOption... options) throws IOException {
    boolean replaces =
        List.of(options).contains(StandardCopyOption.REPLACE_EXISTING)
            || List.of(options).contains(StandardCopyOption.ATOMIC_MOVE);
    if (!isSameFile(source, target)) {
      mounts.move(existing(source), fresh(target, replaces));
    }
  }

  @Override
  public boolean isSameFile(Path one, Path other) {
    return other instanceof SimPath own && SimPath.of(one).key().equals(own.key());
  }

  @Override
  public void checkAccess(Path path, AccessMode... modes) throws IOException {
    String _ = existing(path);
  }

  @Override
  public FileStore getFileStore(Path path) throws IOException {
    return new SimStore(mounts.place(existing(path)).disk());
  }

  @Override
  public <A extends BasicFileAttributes> A readAttributes(
      Path path, Class<A> type, LinkOption... options) throws IOException {
    if (type != BasicFileAttributes.class) {
      throw lacks(type.getSimpleName());
    }
    DirectFiles.Open file = mounts.place(existing(path)).find();
    return type.cast(new Attributes(file != null, file == null ? 0 : file.length()));
  }

  @Override
  public Map<String, Object> readAttributes(Path path, String names, LinkOption... options) {
    throw lacks("attributes by name");
  }

  @Override
  public void setAttribute(Path path, String name, Object value, LinkOption... options) {
    throw lacks("attributes by name");
  }

  @Override
  public <V extends FileAttributeView> @Nullable V getFileAttributeView(
      Path path, Class<V> type, LinkOption... options) {
    return null;
  }

  @Override
  public boolean isHidden(Path path) {
    return false;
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

  private record Attributes(boolean isRegularFile, long size) implements BasicFileAttributes {
    @Override
    public boolean isDirectory() {
      return !isRegularFile;
    }

    @Override
    public FileTime lastModifiedTime() {
      return FileTime.fromMillis(0);
    }

    @Override
    public FileTime lastAccessTime() {
      return lastModifiedTime();
    }

    @Override
    public FileTime creationTime() {
      return lastModifiedTime();
    }

    @Override
    public boolean isSymbolicLink() {
      return false;
    }

    @Override
    public boolean isOther() {
      return false;
    }

    @Override
    public @Nullable Object fileKey() {
      return null;
    }
  }
}
