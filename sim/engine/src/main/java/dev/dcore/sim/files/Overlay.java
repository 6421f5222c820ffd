package dev.dcore.sim.files;

import static dev.dcore.sim.files.FileTree.parent;
import static dev.dcore.sim.files.FileTree.prefix;

import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.persistence.DirectFiles;
import dev.dcore.sim.persistence.SimDisk;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.ThreadObserver;
import dev.dcore.sim.threads.ThreadObserver.FileOperation;
import dev.dcore.sim.time.EventQueue;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The file system of a simulated machine. It is a writable layer on top of the host's real files,
/// which are never modified. Files are identified by *keys*: absolute, normalized paths without the
/// leading slash.
///
/// Durability follows ext4 and XFS. Directory changes go through a journal. Any sync commits the
/// whole journal, and a power loss keeps only a prefix of it. A file's data is durable only after
/// that file is synced, or after the periodic page cache write-back.
public final class Overlay implements FileTree {
  /// How long dirty data stays in the page cache before it is written back. This is the default of
  /// Linux's `dirty_expire_centisecs`.
  private static final long WRITEBACK_NANOS = Duration.ofSeconds(30).toNanos();

  private sealed interface Entry {}

  private enum Marker implements Entry {
    DELETED
  }

  /// A simulated directory. It hides all real files below its path.
  private record Directory(Metadata metadata) implements Entry {
    Directory() {
      this(new Metadata(Metadata.DIRECTORY));
    }
  }

  /// A file, a symbolic link or a device. Its number is its file name on the simulated disk.
  private static final class Inode implements Entry {
    final String number;
    final DirectFiles.Open content;
    final Metadata metadata;
    int durableLinkCount;

    Inode(String number, DirectFiles.Open content, Metadata metadata) {
      this.metadata = metadata;
      this.number = number;
      this.content = content;
    }
  }

  private final EventQueue queue;
  private final DirectFiles disk;
  final Choices choices;

  /// The entries that processes currently see.
  private final NavigableMap<String, Entry> visible = new TreeMap<>();

  /// The entries that are certain to survive a power loss.
  private final NavigableMap<String, Entry> durable = new TreeMap<>();

  /// The directory changes that are not durable yet. Each element is applied atomically.
  private final List<Map<String, Entry>> journal = new ArrayList<>();

  /// The operation behind each change in the journal, if the run is traced.
  private final List<@Nullable FileOperation> journalOperations = new ArrayList<>();

  private final Set<DirectFiles.Open> dirty = new LinkedHashSet<>();
  private final List<Runnable> beforeWriteBack = new ArrayList<>();

  /// The attributes of the real directories that the machine has changed or watched.
  private final Map<String, Metadata> realDirectories = new TreeMap<>();

  private boolean hasSymbolicLinks;
  private boolean writeBackScheduled;
  private long lastWriteBackNanos;
  private long lastInodeNumber;

  public Overlay(EventQueue queue, SimDisk disk, Choices choices) {
    this.queue = queue;
    this.disk = new DirectFiles(disk);
    this.choices = choices;
    // Hide these directories, because they describe the real computer.
    List.of("proc", "sys").forEach(key -> putDurably(key, Marker.DELETED));
  }

  /// Creates a file and its parent directories, all already durable.
  public void load(String name, byte[] content) {
    commit();
    String key = key(name);
    for (int end = key.indexOf('/'); end > 0; end = key.indexOf('/', end + 1)) {
      if (isFile(key.substring(0, end))) {
        throw new IllegalArgumentException(
            Keys.name(key.substring(0, end)) + " is not a directory");
      } else if (!isDirectory(key.substring(0, end))) {
        putDurably(key.substring(0, end), new Directory());
      }
    }
    if (isDirectory(key)) {
      throw new IllegalArgumentException(name + " is a directory");
    }
    putDurably(key, newInode(content, new Metadata(Metadata.FILE)));
  }

  /// Creates `/dev/random` and `/dev/urandom`, backed by a seeded generator.
  public void seedDevices(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    IntFunction<byte[]> reads =
        count -> {
          byte[] bytes = new byte[count];
          random.nextBytes(bytes);
          return bytes;
        };
    List.of("dev/random", "dev/urandom").forEach(key -> putDurably(key, newDevice(reads)));
  }

  private Inode newDevice(IntFunction<byte[]> reads) {
    return newInode(new byte[0], Metadata.ofDevice(reads));
  }

  private void putDurably(String key, Entry entry) {
    visible.put(key, entry);
    persist(Collections.singletonMap(key, entry));
  }

  private Inode newInode(byte[] content, Metadata metadata) {
    String number = String.valueOf(++lastInodeNumber);
    disk.load(number, content);
    return new Inode(number, disk.findOrCreate(number), metadata);
  }

  // --------------------------------------------------------------------------------------- reading

  @Override
  public String key(String name) {
    return Keys.ofReal(Path.of(name));
  }

  /// Returns whether an access goes to this overlay instead of the real file system. Writes always
  /// do.
  @Override
  public boolean covers(String key, boolean changes) {
    return changes || entry(key) != null;
  }

  /// Returns the overlay's entry for a key, or null if the lookup falls through to the real file
  /// system.
  private @Nullable Entry entry(String key) {
    Entry overlayEntry = visible.get(key);
    for (String ancestor = key; overlayEntry == null && !ancestor.isEmpty(); ) {
      ancestor = parent(ancestor);
      overlayEntry = visible.containsKey(ancestor) ? Marker.DELETED : null;
    }
    return overlayEntry;
  }

  private static File real(String key) {
    return new File(Keys.name(key));
  }

  @Override
  public boolean isFile(String key) {
    Entry overlayEntry = entry(key);
    return overlayEntry == null
        ? Carrier.outside(() -> real(key).exists() && !real(key).isDirectory())
        : overlayEntry instanceof Inode;
  }

  @Override
  public boolean isDirectory(String key) {
    Entry overlayEntry = entry(key);
    return overlayEntry == null
        ? Carrier.outside(real(key)::isDirectory)
        : overlayEntry instanceof Directory;
  }

  @Override
  public SortedSet<String> children(String directory) {
    SortedSet<String> names = new TreeSet<>();
    String[] real = entry(directory) == null ? Carrier.outside(real(directory)::list) : null;
    if (real != null) {
      names.addAll(List.of(real));
    }
    String prefix = prefix(directory);
    for (var each : visible.subMap(prefix, prefix + Character.MAX_VALUE).entrySet()) {
      String name = each.getKey().substring(prefix.length());
      if (each.getValue() == Marker.DELETED) {
        names.remove(name);
      } else if (name.indexOf('/') < 0) {
        names.add(name);
      }
    }
    return names;
  }

  /// Returns a file's content, or null if there is no such file. A real file is copied to the
  /// simulated disk on first access.
  @Override
  public DirectFiles.@Nullable Open find(String key) throws IOException {
    if (entry(key) == null && isFile(key)) {
      try {
        putDurably(key, copyOfReal(key));
      } catch (UncheckedIOException e) {
        throw Objects.requireNonNull(e.getCause());
      }
    }
    return entry(key) instanceof Inode file ? file.content : null;
  }

  private Inode copyOfReal(String key) {
    return switch (key) {
      case "dev/null" -> newDevice(_ -> new byte[0]);
      case "dev/zero" -> newDevice(byte[]::new);
      default -> newInode(Carrier.outside(() -> content(real(key))), realMetadata(key));
    };
  }

  static Metadata realMetadata(String key) {
    return Carrier.outside(() -> Metadata.ofReal(real(key).toPath()));
  }

  /// Reads a real file. Devices and other special files read as empty.
  private static byte[] content(File real) {
    try {
      return real.isFile() ? Files.readAllBytes(real.toPath()) : new byte[0];
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Metadata metadata(String key) throws IOException {
    if (entry(key) instanceof Directory directory) {
      return directory.metadata;
    } else if (find(key) != null && entry(key) instanceof Inode file) {
      return file.metadata;
    }
    return realDirectories.computeIfAbsent(key, Overlay::realMetadata);
  }

  @Override
  public boolean hasMetadata(String key) {
    return covers(key, false) || realDirectories.containsKey(key);
  }

  /// Returns whether the path must be resolved one component at a time.
  @Override
  public boolean needsWalk(String name) {
    return hasSymbolicLinks || name.contains("..");
  }

  @Override
  public @Nullable String target(String key) {
    return visible.get(key) instanceof Inode file ? file.metadata.target : null;
  }

  @Override
  public int linkCount(Metadata file) {
    int count = 0;
    for (Entry each : visible.values()) {
      count += each instanceof Inode inode && inode.metadata.equals(file) ? 1 : 0;
    }
    return Math.max(1, count);
  }

  @Override
  public DirectFiles disk(String key) {
    return disk;
  }

  // -------------------------------------------------------------------------------------- changing

  @Override
  public void createFile(String key) {
    change(Collections.singletonMap(key, newInode(new byte[0], new Metadata(Metadata.FILE))));
  }

  void createSymbolicLink(String key, String target) {
    Metadata link = new Metadata(Metadata.LINK);
    link.target = target;
    hasSymbolicLinks = true;
    change(Collections.singletonMap(key, newInode(new byte[0], link)));
  }

  void createLink(String key, String existing) throws IOException {
    change(Collections.singletonMap(key, copyUp(existing)));
  }

  /// Returns an overlay entry for an existing key, copying it from the real file system if
  /// necessary.
  private Entry copyUp(String key) throws IOException {
    return find(key) == null ? new Directory(metadata(key)) : Objects.requireNonNull(entry(key));
  }

  @Override
  public void createDirectory(String key) {
    change(Collections.singletonMap(key, new Directory()));
  }

  @Override
  public void delete(String key) {
    change(Collections.singletonMap(key, Marker.DELETED));
  }

  @Override
  public void move(String from, String to) throws IOException {
    Map<String, Entry> changes = new LinkedHashMap<>();
    collectMove(from, to, changes);
    change(changes);
  }

  private void collectMove(String from, String to, Map<String, Entry> changes) throws IOException {
    changes.put(to, copyUp(from));
    for (String child : children(from)) {
      collectMove(prefix(from) + child, prefix(to) + child, changes);
    }
    changes.put(from, Marker.DELETED);
  }

  private void change(Map<String, Entry> changes) {
    visible.putAll(changes);
    for (String key : changes.keySet()) {
      // Below a simulated directory, real files are already hidden. A deletion marker is not needed
      // there, and would only slow down listings.
      if (visible.containsKey(parent(key))) {
        visible.remove(key, Marker.DELETED);
      }
    }
    journal.add(changes);
    journalOperations.add(
        ThreadObserver.current()
            .onFile(() -> describe(changes, "renames ", "deletes ", "creates ")));
    writeBackLater();
  }

  // ------------------------------------------------------------------------------------ durability

  @Override
  public void onChanged(DirectFiles.Open file) {
    dirty.add(file);
    writeBackLater();
  }

  @Override
  public void beforeNextWriteBack(Runnable action) {
    beforeWriteBack.add(action);
    writeBackLater();
  }

  private void writeBackLater() {
    if (!writeBackScheduled) {
      writeBackScheduled = true;
      queue.in(WRITEBACK_NANOS, this::writeBack);
    }
  }

  private void writeBack() {
    writeBackScheduled = false;
    lastWriteBackNanos = queue.nowNanos();
    List<Runnable> actions = List.copyOf(beforeWriteBack);
    beforeWriteBack.clear();
    actions.forEach(Runnable::run);
    dirty.forEach(DirectFiles.Open::sync);
    dirty.clear();
    commit();
  }

  @Override
  public void onSynced() {
    commit();
  }

  @Override
  public void syncDirectory(String key) {
    commit();
  }

  private void commit() {
    journal.forEach(this::persist);
    journal.clear();
    journalOperations.clear();
  }

  private void persist(Map<String, Entry> changes) {
    for (Entry entry : changes.values()) {
      if (entry instanceof Inode file) {
        file.durableLinkCount++;
      }
    }
    changes.forEach(
        (key, entry) -> {
          if (durable.put(key, entry) instanceof Inode replaced
              && --replaced.durableLinkCount == 0) {
            free(replaced);
          }
        });
  }

  private void free(Inode file) {
    disk.delete(file.number);
    disk.syncDirectory(""); // "" is the disk's top-level directory.
  }

  /// Simulates a power loss by dropping a random suffix of the journal. The [SimDisk] decides which
  /// file data is lost.
  ///
  /// @param losses receives a description of each loss. Lost directory changes are reported
  ///   immediately, and lost data later, when the disk loses power
  public void losePower(Consumer<String> losses) {
    int survivingCount = journal.size() - choices.choice("names-lost").below(journal.size() + 1);
    journal.subList(0, survivingCount).forEach(this::persist);
    for (Map<String, Entry> lost : journal.subList(survivingCount, journal.size())) {
      for (Entry entry : lost.values()) {
        if (entry instanceof Inode file && file.durableLinkCount == 0) {
          free(file);
        }
      }
    }
    if (survivingCount < journal.size()) {
      int furtherLosses = journal.size() - survivingCount - 1;
      String rest =
          furtherLosses == 0 ? "" : ", and later directory changes (" + furtherLosses + ")";
      String first =
          describe(journal.get(survivingCount), "rename of ", "deletion of ", "creation of ");
      losses.accept("loses the unsynced " + first + rest);
      journalOperations.stream()
          .skip(survivingCount)
          .filter(Objects::nonNull)
          .forEach(each -> each.onUndone().run());
    }
    journal.clear();
    journalOperations.clear();
    dirty.clear();
    visible.clear();
    visible.putAll(durable);
    visible.forEach(
        (key, entry) -> {
          if (entry instanceof Inode file) {
            String name = file.metadata.describe(key);
            file.metadata.renamedTo = null;
            List<FileOperation> unsynced =
                file.metadata.unsynced.stream()
                    .filter(each -> each.nanos() >= lastWriteBackNanos)
                    .toList();
            file.metadata.unsynced.clear();
            file.content.onLoss(
                how -> {
                  losses.accept("loses unsynced data: " + name + " " + how);
                  unsynced.forEach(each -> each.onUndone().run());
                });
          }
        });
  }

  private static String describe(
      Map<String, Entry> change, String rename, String deletion, String creation) {
    List<String> names = change.keySet().stream().map(Keys::name).toList();
    if (names.size() > 1) {
      return rename + names.getLast() + " to " + names.getFirst();
    }
    return (change.containsValue(Marker.DELETED) ? deletion : creation) + names.getFirst();
  }
}
