package dev.dcore.sim.files;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.SharedState;
import dev.dcore.sim.threads.Stacks;
import dev.dcore.sim.threads.jvm.Jvm;
import dev.dcore.sim.threads.patching.Patch;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessMode;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileTime;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Hooks that redirect `Files` and `java.io.File` to the simulated file system ([SimFiles]) of the
/// calling process. Each hook intercepts the JDK method named in its [Patch] annotation. If the
/// hook returns null, the JDK's own code runs. If it returns `Patch.DONE`, the JDK method returns
/// null or nothing.
///
/// The `carrier` parameter is the real thread that executes the simulation. Its `home()` is the
/// simulated process of the calling thread, and its `really(...)` runs code with the simulation
/// suspended. `Jvm.current(carrier)` is null unless the caller has its own simulated JVM.
// Hooks are called only by generated code, which passes the JDK method's arguments by position. A
// hook may therefore have to declare parameters that it does not use.
@SuppressWarnings({"UnusedVariable", "DoNotCallSuggester"})
public final class FileHooks {
  private static final String IO = "java/io/FileSystem.";
  private static final String CALLER = "java/io/File";
  private static final String FILE = "Ljava/io/File;";
  private static final String NAME = "Ljava/lang/String;";
  private static final String UNIX = "sun/nio/fs/Unix";
  private static final String WINDOWS = "sun/nio/fs/Windows";
  private static final String UNIX_CALL = UNIX + "NativeDispatcher.";
  private static final String WINDOWS_CALL = WINDOWS + "NativeDispatcher.";
  private static final String PATH = "Lsun/nio/fs/UnixPath;";
  private static final String ATTRIBUTES = "[Ljava/nio/file/attribute/FileAttribute;";
  private static final String CHECK_ACCESS =
      "FileSystemProvider.checkAccess(Ljava/nio/file/Path;[Ljava/nio/file/AccessMode;)";
  private static final String LIST =
      "FileSystemProvider.newDirectoryStream(Ljava/nio/file/Path;Ljava/nio/file/DirectoryStream$Filter;)";
  private static final String REAL_PATH = "Path.toRealPath([Ljava/nio/file/LinkOption;)";
  private static final String WATCH =
      "Path.register(Ljava/nio/file/WatchService;[Ljava/nio/file/WatchEvent$Kind;[Ljava/nio/file/WatchEvent$Modifier;)";

  private static final String HOME = System.getProperty("user.home") + File.separator;
  private static final String WORK = System.getProperty("user.dir") + File.separator;
  private static final String JDK = System.getProperty("java.home") + File.separator;

  /// The bits of `java.io.FileSystem.hasBooleanAttributes`.
  private static final int EXISTS = 1;

  private static final int REGULAR = 2;
  private static final int DIRECTORY = 4;
  private static final int HIDDEN = 8;

  /// The bits of a mode, and of `java.io.FileSystem.checkAccess`.
  private static final int EXECUTABLE = 1;

  private static final int WRITABLE = 2;

  /// The flags of open(2) that ask for writing.
  private static final int WRITING = 3;

  /// The access flag of Windows's `CreateFile` that asks for writing.
  private static final int GENERIC_WRITE = 0x4000_0000;

  @FunctionalInterface
  private interface Attempt {
    void run() throws IOException;
  }

  private FileHooks() {}

  /// Returns the simulated file system that handles this file name. Class loaders call this method
  /// too, so the lookup runs with the simulation suspended. Any classes that it needs are then
  /// loaded from the real disk.
  ///
  /// @param changes whether the caller is about to modify the file
  /// @return null if the name refers to a real file
  static @Nullable SimFiles filesOf(Carrier carrier, String name, boolean changes) {
    if (!carrier.where().isInProcess()) {
      return null;
    }
    SimFiles files = ((DiskUser) carrier.home()).files();
    if (isUserConfigFile(name) && Jvm.current(carrier) != null) {
      warnIfRealConfigFile(carrier, files, name);
    }
    if (carrier.really(new Covers(files, name, changes))) {
      return carrier.home().jvm() == null || SharedState.isSimulated(carrier) ? files : null;
    }
    if (changes) {
      onRealChange(carrier, name);
    }
    return null;
  }

  /// Like [#filesOf], but for reading. A process on its own simulated machine reads even real files
  /// through its [SimFiles]. To get that result, the lookup treats such a read as a modification.
  private static @Nullable SimFiles filesForReading(Carrier carrier, String name) {
    return filesOf(carrier, name, Jvm.current(carrier) != null);
  }

  /// Asks whether a file is simulated. This is a record instead of a lambda, because linking a
  /// lambda would load classes.
  public record Covers(SimFiles files, String name, boolean changes) implements Supplier<Boolean> {
    @Override
    public Boolean get() {
      try {
        return files.covers(name, changes);
      } catch (InvalidPathException _) {
        return false;
      }
    }
  }

  /// Returns whether the file looks like one of the user's configuration files. Such a file is
  /// directly in the real home directory or below a hidden directory there, and is not part of the
  /// program.
  private static boolean isUserConfigFile(String file) {
    return file.startsWith(HOME)
        && (file.startsWith(".", HOME.length()) || file.indexOf(File.separator, HOME.length()) < 0)
        && !file.endsWith(".jar")
        && !file.endsWith(".class")
        && !file.startsWith(WORK)
        && !file.startsWith(JDK);
  }

  private static void warnIfRealConfigFile(Carrier carrier, SimFiles files, String name) {
    if (carrier.really(() -> new File(name).isFile() && !files.covers(name, false))) {
      carrier
          .home()
          .warn(
              "a process uses "
                  + name
                  + ", which differs between computers: set its machine's property user.home");
    }
  }

  private static void onRealChange(Carrier carrier, String name) {
    if (Jvm.current(carrier) != null) {
      throw carrier.refuse("changes the real file " + name + " in a way that cannot be simulated");
    } else if (carrier.where().isInProcess() && ((DiskUser) carrier.home()).diskFaultsApply()) {
      carrier
          .home()
          .warn(
              Stacks.line(Thread.currentThread().getStackTrace())
                  + " writes a real file, which no crash or disk fault affects: write below"
                  + " node.dataDirectory(), or start the code as a process with Simulated.machine");
    }
  }

  // --------------------------------------------------------------------------------- java.nio.file

  @Patch("java/nio/file/Files.provider(Ljava/nio/file/Path;)")
  public static @Nullable FileSystemProvider provider(Carrier carrier, Path path) {
    return carrier.where().isInProcess() && path.getFileSystem().equals(FileSystems.getDefault())
        ? filesForReading(carrier, path.toString())
        : null;
  }

  @Patch(
      "java/nio/channels/FileChannel.open(Ljava/nio/file/Path;Ljava/util/Set;" + ATTRIBUTES + ")")
  public static @Nullable FileChannel openChannel(
      Carrier carrier, Path path, Set<? extends OpenOption> options, FileAttribute<?>[] attributes)
      throws IOException {
    return provider(carrier, path) instanceof SimFiles files
        ? files.newFileChannel(path, options, attributes)
        : null;
  }

  /// Hooks the provider's `checkAccess`. `Files` has no equivalent method, so the zip file system
  /// and libraries call the provider directly.
  @Patch({UNIX + CHECK_ACCESS, WINDOWS + CHECK_ACCESS})
  public static @Nullable Object checkAccess(
      Carrier carrier, FileSystemProvider real, Path path, AccessMode[] modes) throws IOException {
    SimFiles files = filesOf(carrier, path.toString(), false);
    if (files == null) {
      return null;
    }
    files.checkAccess(path, modes);
    return Patch.DONE;
  }

  /// For a listing with a glob, `Files` calls the provider directly.
  @Patch({UNIX + LIST, WINDOWS + LIST})
  public static @Nullable DirectoryStream<Path> listing(
      Carrier carrier,
      FileSystemProvider real,
      Path path,
      DirectoryStream.Filter<? super Path> filter)
      throws IOException {
    return provider(carrier, path) instanceof SimFiles files
        ? files.newDirectoryStream(path, filter)
        : null;
  }

  @Patch({UNIX + REAL_PATH, WINDOWS + REAL_PATH})
  public static @Nullable Path realPath(Carrier carrier, Path path, LinkOption[] options)
      throws IOException {
    return provider(carrier, path) instanceof SimFiles files ? files.realPath(path, options) : null;
  }

  @Patch({UNIX + "Path.toUri()", WINDOWS + "Path.toUri()"})
  public static @Nullable URI pathUri(Carrier carrier, Path path) {
    SimFiles files = filesOf(carrier, path.toString(), false);
    return files == null
        ? null
        : files.withFinalSlash(carrier.really(path.toAbsolutePath()::toUri), path);
  }

  @Patch(
      "java/nio/channels/AsynchronousFileChannel.open(Ljava/nio/file/Path;Ljava/util/Set;Ljava/util/concurrent/ExecutorService;"
          + ATTRIBUTES
          + ")")
  public static void openAsynchronousChannel(Carrier carrier, Path path) {
    if (provider(carrier, path) != null) {
      throw carrier.refuse("opens " + path + " asynchronously, which cannot be simulated");
    }
  }

  @Patch("java/nio/file/FileSystem.newWatchService()")
  public static @Nullable WatchService watchService(Carrier carrier) {
    return SharedState.isSimulated(carrier) ? new SimWatchService((DiskUser) carrier.home()) : null;
  }

  @Patch({UNIX + WATCH, WINDOWS + WATCH})
  public static @Nullable WatchKey watch(
      Carrier carrier,
      Path path,
      WatchService watcher,
      WatchEvent.Kind<?>[] events,
      WatchEvent.Modifier[] modifiers)
      throws IOException {
    SimFiles files = filesForReading(carrier, path.toString());
    if (!(Objects.requireNonNull(watcher) instanceof SimWatchService service)) {
      if (files != null) {
        throw carrier.refuse("uses a watch service from outside the run: create it inside the run");
      }
      return null;
    } else if (files != null) {
      return service.register(path, files.directory(path), events, modifiers);
    } else if (!Files.readAttributes(path, BasicFileAttributes.class).isDirectory()) {
      throw new NotDirectoryException(path.toString());
    }
    carrier
        .home()
        .warn(
            Stacks.line(Thread.currentThread().getStackTrace())
                + " watches a real directory, which reports no events: use a temporary directory,"
                + " or start the code as a process with Simulated.machine");
    return service.register(path, new Metadata(Metadata.DIRECTORY), events, modifiers);
  }

  /// Gives `ZipFile` the real attributes of a real file. The JDK caches each zip index for the
  /// whole JVM, keyed by modification time, so it must not see a simulated time.
  @Patch(
      value =
          "java/nio/file/Files.readAttributes(Ljava/nio/file/Path;Ljava/lang/Class;[Ljava/nio/file/LinkOption;)",
      callsIn = "java/util/zip/ZipFile$Source")
  public static @Nullable BasicFileAttributes zipAttributes(Carrier carrier, Path path)
      throws IOException {
    return filesOf(carrier, path.toString(), false) == null
        ? path.getFileSystem().provider().readAttributes(path, BasicFileAttributes.class)
        : null;
  }

  /// Unmaps a simulated mapping. Libraries call `invokeCleaner` to unmap a buffer early.
  @Patch("sun/misc/Unsafe.invokeCleaner(Ljava/nio/ByteBuffer;)")
  public static @Nullable Object unmap(Carrier carrier, Object unsafe, ByteBuffer buffer) {
    return carrier.where().isInProcess()
            && buffer.isDirect()
            && ((DiskUser) carrier.home()).files().maps.unmap(buffer)
        ? Patch.DONE
        : null;
  }

  /// Reports POSIX views even on Windows, because simulated files have modes and no access control
  /// lists.
  @Patch(WINDOWS + "FileSystem.supportedFileAttributeViews()")
  public static @Nullable Set<String> attributeViews(Carrier carrier) {
    return Jvm.current(carrier) != null
        ? new TreeSet<>(List.of("basic", "owner", "posix", "unix"))
        : null;
  }

  /// Catches writes to real files that have bypassed the hooks above.
  @Patch(UNIX_CALL + "open(" + PATH + "II)")
  public static void openRealFile(Carrier carrier, Path path, int flags) {
    if ((flags & WRITING) != 0) {
      changeRealFile(carrier, path);
    }
  }

  @Patch(WINDOWS_CALL + "CreateFile(" + NAME + "IIJII)")
  public static void createRealFile(Carrier carrier, String name, int access) {
    if ((access & GENERIC_WRITE) != 0) {
      changeRealFile(carrier, name);
    }
  }

  @Patch({
    UNIX_CALL + "mkdir(" + PATH + "I)",
    UNIX_CALL + "rmdir(" + PATH + ")",
    UNIX_CALL + "unlink(" + PATH + ")",
    UNIX_CALL + "rename(" + PATH + PATH + ")",
    WINDOWS_CALL + "CreateDirectory(" + NAME + "J)",
    WINDOWS_CALL + "RemoveDirectory(" + NAME + ")",
    WINDOWS_CALL + "DeleteFile(" + NAME + ")",
    WINDOWS_CALL + "MoveFileEx(" + NAME + NAME + "I)",
    WINDOWS_CALL + "CopyFileEx(" + NAME + NAME + "IJ)"
  })
  public static void changeRealFile(Carrier carrier, Object path) {
    onRealChange(carrier, path.toString());
  }

  // ------------------------------------- temporary files of `main` and of a `LocalCluster`'s nodes

  private static @Nullable Path sharedTemporary(Carrier carrier) {
    // A test with its own files still shares the directory that a LocalCluster creates.
    return SharedState.isSimulated(carrier)
            && carrier.home().machineJvm() == null
            && (carrier.home().jvm() == null || !Stacks.isUsedByUser())
        ? ((DiskUser) carrier.home()).sharedFiles().getPath("/tmp")
        : null;
  }

  private static Path markSimulated(Path temporary) {
    SimPath.of(temporary).getFileSystem().simulate(temporary);
    return temporary;
  }

  @Patch("java/nio/file/Files.createTempDirectory(Ljava/lang/String;" + ATTRIBUTES + ")")
  public static @Nullable Path temporaryDirectory(Carrier carrier, @Nullable String prefix)
      throws IOException {
    Path parent = sharedTemporary(carrier);
    return parent != null ? markSimulated(Files.createTempDirectory(parent, prefix)) : null;
  }

  @Patch(
      "java/nio/file/Files.createTempFile(Ljava/lang/String;Ljava/lang/String;" + ATTRIBUTES + ")")
  public static @Nullable Path temporaryFile(
      Carrier carrier, @Nullable String prefix, @Nullable String suffix) throws IOException {
    Path parent = sharedTemporary(carrier);
    return parent != null ? markSimulated(Files.createTempFile(parent, prefix, suffix)) : null;
  }

  @Patch("java/io/File.createTempFile(Ljava/lang/String;Ljava/lang/String;" + FILE + ")")
  public static @Nullable File temporaryIoFile(
      Carrier carrier, String prefix, @Nullable String suffix, @Nullable File directory)
      throws IOException {
    Path created = directory == null ? temporaryFile(carrier, prefix, suffix) : null;
    return created == null ? null : created.toFile();
  }

  // ---------------------------------------------------------------------------------- java.io.File

  private static boolean succeeds(Attempt attempt) {
    try {
      attempt.run();
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private static @Nullable BasicFileAttributes attributes(SimFiles files, File file) {
    try {
      return files.exists(file.toPath())
          ? files.readAttributes(file.toPath(), BasicFileAttributes.class)
          : null;
    } catch (IOException _) {
      return null;
    }
  }

  @Patch(value = IO + "canonicalize(" + NAME + ")", callsIn = CALLER)
  public static @Nullable String canonical(Carrier carrier, Object system, String absolute)
      throws IOException {
    SimFiles files = filesForReading(carrier, absolute);
    return files == null ? null : files.canonical(Path.of(absolute)).toString();
  }

  @Patch(value = IO + "hasBooleanAttributes(" + FILE + "I)", callsIn = CALLER)
  public static @Nullable Boolean isOfKind(Carrier carrier, Object system, File file, int wanted) {
    SimFiles files = filesOf(carrier, file.getPath(), false);
    if (files == null) {
      return null;
    }
    BasicFileAttributes found = attributes(files, file);
    int bits =
        (found == null
                ? 0
                : EXISTS | (found.isRegularFile() ? REGULAR : found.isDirectory() ? DIRECTORY : 0))
            | (file.getName().startsWith(".") ? HIDDEN : 0);
    return (bits & wanted) == wanted;
  }

  @Patch(value = IO + "checkAccess(" + FILE + "I)", callsIn = CALLER)
  public static @Nullable Boolean isAccessible(
      Carrier carrier, Object system, File file, int access) {
    if (access == EXECUTABLE) {
      return filesOf(carrier, file.getPath(), false) != null
          ? Files.isExecutable(file.toPath())
          : null;
    }
    return Jvm.current(carrier) != null
        ? Boolean.valueOf(file.exists())
        : isOfKind(carrier, system, file, EXISTS);
  }

  @Patch(value = IO + "setPermission(" + FILE + "IZZ)", callsIn = CALLER)
  public static @Nullable Boolean setPermission(
      Carrier carrier, Object system, File file, int access, boolean grants, boolean ownerOnly) {
    SimFiles files = filesOf(carrier, file.getPath(), true);
    if (files == null) {
      return null;
    }
    int bits = access * (ownerOnly ? 0100 : 0111);
    SimAttributeView view = files.view(file.toPath(), "posix");
    return succeeds(
        () ->
            view.change(
                metadata -> metadata.mode = grants ? metadata.mode | bits : metadata.mode & ~bits));
  }

  @Patch(value = IO + "setReadOnly(" + FILE + ")", callsIn = CALLER)
  public static @Nullable Boolean makeReadOnly(Carrier carrier, Object system, File file) {
    return setPermission(carrier, system, file, WRITABLE, false, false);
  }

  @Patch(value = IO + "getLength(" + FILE + ")", callsIn = CALLER)
  public static @Nullable Long length(Carrier carrier, Object system, File file) {
    SimFiles files = filesOf(carrier, file.getPath(), false);
    if (files == null) {
      return null;
    }
    BasicFileAttributes found = attributes(files, file);
    return found != null ? found.size() : 0L;
  }

  @Patch(value = IO + "getLastModifiedTime(" + FILE + ")", callsIn = CALLER)
  public static @Nullable Long modified(Carrier carrier, Object system, File file) {
    if (filesForReading(carrier, file.getPath()) == null) {
      return null;
    }
    try {
      return Files.getLastModifiedTime(file.toPath()).toMillis();
    } catch (IOException _) {
      return 0L;
    }
  }

  @Patch(value = IO + "setLastModifiedTime(" + FILE + "J)", callsIn = CALLER)
  public static @Nullable Boolean touch(Carrier carrier, Object system, File file, long millis) {
    FileTime time = FileTime.fromMillis(millis);
    SimFiles files = filesOf(carrier, file.getPath(), true);
    return files != null
        ? succeeds(() -> files.setAttribute(file.toPath(), "lastModifiedTime", time))
        : null;
  }

  /// Returns the total or usable space of the simulated disk.
  ///
  /// @param which 0 for the total space, or any other value for the usable space
  @Patch(value = IO + "getSpace(" + FILE + "I)", callsIn = CALLER)
  public static @Nullable Long space(Carrier carrier, Object system, File file, int which) {
    if (!(provider(carrier, file.toPath()) instanceof SimFiles files)) {
      return null;
    }
    try {
      var store = files.getFileStore(file.toPath());
      return which == 0 ? store.getTotalSpace() : store.getUsableSpace();
    } catch (IOException _) {
      return 0L;
    }
  }

  @Patch(value = IO + "list(" + FILE + ")", callsIn = CALLER)
  public static @Nullable Object list(Carrier carrier, Object system, File directory) {
    if (!(provider(carrier, directory.toPath()) instanceof SimFiles files)) {
      return null;
    }
    List<String> names = new ArrayList<>();
    try (DirectoryStream<Path> entries = files.newDirectoryStream(directory.toPath(), _ -> true)) {
      entries.forEach(each -> names.add(String.valueOf(each.getFileName())));
      return names.toArray(String[]::new);
    } catch (IOException _) {
      return Patch.DONE;
    }
  }

  @Patch(value = IO + "createFileExclusively(Ljava/lang/String;)", callsIn = CALLER)
  public static @Nullable Boolean create(Carrier carrier, Object system, String name)
      throws IOException {
    SimFiles files = filesOf(carrier, name, true);
    if (files == null) {
      return null;
    }
    try {
      files.open(Path.of(name), List.of(CREATE_NEW, WRITE)).close();
      return true;
    } catch (FileAlreadyExistsException _) {
      return false;
    } catch (IOException e) {
      throw new IOException(StreamHooks.reason(e), e);
    }
  }

  @Patch(value = IO + "createDirectory(" + FILE + ")", callsIn = CALLER)
  public static @Nullable Boolean createDirectory(Carrier carrier, Object system, File file) {
    SimFiles files = filesOf(carrier, file.getPath(), true);
    return files != null ? succeeds(() -> files.createDirectory(file.toPath())) : null;
  }

  @Patch(value = IO + "delete(" + FILE + ")", callsIn = CALLER)
  public static @Nullable Boolean delete(Carrier carrier, Object system, File file) {
    SimFiles files = filesOf(carrier, file.getPath(), true);
    return files != null ? succeeds(() -> files.delete(file.toPath())) : null;
  }

  @Patch(value = IO + "rename(" + FILE + FILE + ")", callsIn = CALLER)
  public static @Nullable Boolean rename(Carrier carrier, Object system, File from, File to) {
    SimFiles source = filesOf(carrier, from.getPath(), true);
    SimFiles target = filesOf(carrier, to.getPath(), true);
    if (source == null && target == null) {
      return null;
    }
    // A rename between a real and a simulated file fails, as it does across file systems.
    return source != null
        && target != null
        && succeeds(() -> source.move(from.toPath(), to.toPath(), ATOMIC_MOVE));
  }

  @Patch("java/io/File.deleteOnExit()")
  public static @Nullable Object deleteOnExit(Carrier carrier, File file) {
    Jvm jvm = Jvm.current(carrier);
    if (jvm != null) {
      jvm.atExit(file::delete);
    }
    return filesOf(carrier, file.getPath(), true) == null ? null : Patch.DONE;
  }
}
