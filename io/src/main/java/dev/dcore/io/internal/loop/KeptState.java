package dev.dcore.io.internal.loop;

import dev.dcore.io.internal.disk.FileDisk;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.io.persistence.StateBackend;
import dev.dcore.kernel.persistence.state.ByteWrites;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.persistence.state.OrderedView;
import dev.dcore.kernel.persistence.state.StateFailed;
import dev.dcore.kernel.persistence.state.StateStore;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A node's persistent state, stored by a [StateBackend] under the node's data directory. `KIND` is
/// the name of the backend:
///
/// ```text
/// state/KIND.1        the current state
/// state/KIND.2        a replacement that is still being written
/// ```
///
/// The state is replaced in three steps, so that a crash leaves the old state intact:
///
/// 1. [#clear] starts an empty state in the next numbered directory. Creating it takes many syncs,
///    which would freeze the node's event loop, so a flush does that after [#prepareToClear].
/// 2. The caller fills it, and writes the key `StateStore.progressKey` last, to mark it complete.
/// 3. The first flush after that write deletes the old directory.
///
/// Like every backend, this class is confined to one thread. The exception is [#flush], which the
/// node's disk layer calls concurrently with writes, but never during a [#clear].
public final class KeptState implements OrderedBytes {
  /// The suffix added to the directory of an obsolete state. Once renamed, the directory counts as
  /// deleted.
  private static final String OBSOLETE = ".ended";

  /// Matches `KIND.NUMBER`. Files with other names are ignored.
  private static final Pattern NAME = Pattern.compile("[^.]+\\.\\d{1,18}");

  private final StateBackend backend;
  private final Path dataDirectory;

  /// The number in the directory name of `current`.
  private long generation;

  private OrderedBytes current;

  /// The old state that `current` is replacing. It is kept until the replacement is durable, and is
  /// null at all other times.
  private @Nullable OrderedBytes previous;

  /// The empty state for the next [#clear]. It exists only while `previous` does not.
  private @Nullable OrderedBytes prepared;

  private boolean preparing;

  private KeptState(
      StateBackend backend, Path dataDirectory, long generation, @Nullable OrderedBytes current)
      throws IOException {
    this.backend = backend;
    this.dataDirectory = dataDirectory;
    this.generation = generation;
    this.current = current == null ? backend.open(path(generation)) : current;
  }

  /// Opens the state in a node's directory, creating it if necessary.
  ///
  /// @throws IOException if the state cannot be opened; a failed creation leaves no files
  public static KeptState open(StateBackend backend, Path dataDirectory) throws IOException {
    Path directory = dataDirectory.resolve(DIRECTORY);
    PrivateFiles.createDirectories(directory);
    deleteObsolete(directory);
    List<Path> found = states(dataDirectory);
    for (Path unfinished : found.subList(Math.min(1, found.size()), found.size())) {
      PrivateFiles.deleteTree(unfinished);
    }
    long generation = found.isEmpty() ? 1 : number(found.getFirst());
    KeptState state;
    try {
      state = new KeptState(backend, dataDirectory, generation, null);
    } catch (IOException e) {
      if (found.isEmpty()) {
        // Delete the partly created directory, or the next start would mistake it for the node's
        // state.
        delete(dataDirectory);
      }
      throw e;
    }
    FileDisk.syncDirectory(directory);
    FileDisk.syncDirectory(dataDirectory);
    return state;
  }

  /// Starts an empty state that replaces the state in a node's directory, as after a [#clear]. The
  /// old state is not read, so it may be damaged.
  ///
  /// @throws IOException if the state cannot be created
  public static KeptState begin(StateBackend backend, Path dataDirectory) throws IOException {
    List<Path> found = states(dataDirectory);
    KeptState state =
        found.isEmpty()
            ? open(backend, dataDirectory)
            : new KeptState(backend, dataDirectory, number(found.getLast()), new MemoryBytes());
    try {
      state.clear();
    } catch (StateFailed e) {
      state.close();
      throw new IOException(e.getMessage(), e);
    }
    return state;
  }

  /// Returns the name of the backend that wrote the state in a node's directory, or an empty string
  /// if there is no state.
  public static String kindIn(Path dataDirectory) throws IOException {
    List<Path> found = states(dataDirectory);
    return found.isEmpty()
        ? ""
        : found.getFirst().getFileName().toString().replaceFirst("\\..*", "");
  }

  /// Deletes the state in a node's directory. The state must not be open.
  public static void delete(Path dataDirectory) throws IOException {
    if (Files.exists(dataDirectory.resolve(DIRECTORY))) {
      deleteAllBut(null, dataDirectory);
    }
  }

  /// Copies the state in a node's directory, using hard links for immutable files where possible.
  /// The state must not be open.
  public static void copy(Path dataDirectory, Path to) throws IOException {
    for (Path each : states(dataDirectory)) {
      StateBackend backend = StateBackend.named(kindIn(dataDirectory));
      Path copy = to.resolve(DIRECTORY).resolve(each.getFileName());
      PrivateFiles.createDirectories(copy);
      try (Stream<Path> files = Files.list(each)) {
        for (Path file : files.toList()) {
          Path target = copy.resolve(file.getFileName());
          if (!backend.isFinal(file) || !link(file, target)) {
            Files.copy(file, target);
          }
        }
      }
    }
  }

  /// Creates a hard link. Returns false if that is impossible, for example across file systems.
  private static boolean link(Path file, Path link) {
    try {
      Files.createLink(link, file);
      return true;
    } catch (IOException | UnsupportedOperationException _) {
      return false;
    }
  }

  /// Returns the state directories in order. The first is the node's state, and any others are
  /// unfinished replacements.
  private static List<Path> states(Path dataDirectory) throws IOException {
    Path directory = dataDirectory.resolve(DIRECTORY);
    if (Files.notExists(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(each -> NAME.matcher(each.getFileName().toString()).matches())
          .sorted(Comparator.comparingLong(KeptState::number))
          .toList();
    }
  }

  private static long number(Path state) {
    String name = state.getFileName().toString();
    return Long.parseLong(name.substring(name.indexOf('.') + 1));
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return current.get(key);
  }

  @Override
  public byte @Nullable [] head(byte[] key, int bytesMin) {
    return current.head(key, bytesMin);
  }

  @Override
  public int length(byte[] key) {
    return current.length(key);
  }

  @Override
  public Cursor cursor(byte[] from, byte @Nullable [] to, Order order) {
    return current.cursor(from, to, order);
  }

  @Override
  public void write(ByteWrites writes) {
    current.write(writes);
  }

  @Override
  public OrderedView snapshot() {
    return current.snapshot();
  }

  @Override
  public boolean durable() {
    return true; // Flushed data survives a crash.
  }

  @Override
  public boolean congested() {
    return current.congested();
  }

  @Override
  public void flush() {
    OrderedBytes obsolete = previous;
    boolean complete = obsolete != null && current.get(StateStore.progressKey()) != null;
    current.flush();
    if (obsolete != null && complete) {
      obsolete.close();
      try {
        deleteAllBut(path(generation), dataDirectory);
      } catch (IOException e) {
        throw new StateFailed("a replaced state cannot be deleted: " + e.getMessage(), e);
      }
      // Clear this only after the deletion has succeeded, so that the next flush retries a failed
      // deletion. As long as the old state exists, a restart would open it.
      previous = null;
    }
    if (preparing) {
      preparing = false;
      prepared = create(generation + 1);
    }
  }

  @Override
  public boolean prepareToClear() {
    preparing = previous == null && prepared == null;
    return preparing;
  }

  @Override
  public void clear() {
    if (previous == null) {
      OrderedBytes empty = prepared == null ? create(generation + 1) : prepared;
      prepared = null;
      preparing = false;
      previous = current;
      current = empty;
      generation++;
    } else {
      current.close();
      current = create(generation);
    }
  }

  /// Creates an empty state in place of any unfinished one with this number.
  private OrderedBytes create(long number) {
    try {
      if (Files.exists(path(number))) {
        PrivateFiles.deleteTree(path(number));
      }
      OrderedBytes empty = backend.open(path(number));
      try {
        FileDisk.syncDirectory(dataDirectory.resolve(DIRECTORY));
      } catch (IOException e) {
        empty.close();
        throw e;
      }
      return empty;
    } catch (IOException e) {
      throw new StateFailed("the state cannot be replaced: " + e.getMessage(), e);
    }
  }

  @Override
  public void close() {
    current.close();
    OrderedBytes other = previous == null ? prepared : previous;
    if (other != null) {
      other.close();
    }
  }

  /// Deletes all states except `stateToKeep`, or all of them if it is null. Each is first renamed
  /// atomically, newest first, so that a restart after a crash never opens a half-deleted or
  /// unfinished state. The directory is synced at the start, in case an earlier attempt renamed a
  /// state but failed to sync.
  private static void deleteAllBut(@Nullable Path stateToKeep, Path dataDirectory)
      throws IOException {
    Path directory = dataDirectory.resolve(DIRECTORY);
    FileDisk.syncDirectory(directory);
    for (Path each : states(dataDirectory).reversed()) {
      if (!each.equals(stateToKeep)) {
        PrivateFiles.move(each, each.resolveSibling(each.getFileName() + OBSOLETE));
        FileDisk.syncDirectory(directory);
      }
    }
    deleteObsolete(directory);
  }

  private Path path(long ordinal) {
    return dataDirectory.resolve(DIRECTORY).resolve(backend.name() + "." + ordinal);
  }

  private static void deleteObsolete(Path directory) throws IOException {
    try (DirectoryStream<Path> obsolete = Files.newDirectoryStream(directory, "*" + OBSOLETE)) {
      for (Path each : obsolete) {
        PrivateFiles.deleteTree(each);
      }
    }
  }
}
