package dev.dcore.sim.files;

import static java.nio.file.StandardWatchEventKinds.ENTRY_MODIFY;

import dev.dcore.sim.threads.ThreadObserver.FileOperation;
import java.io.IOException;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The inode of a simulated file, without its content: attributes, locks and watches. Processes run
/// as root, so only the execute permission is checked.
final class Metadata {
  /// The file types of stat(2).
  static final int FILE = 0100000;

  static final int DIRECTORY = 0040000;
  static final int LINK = 0120000;
  static final int DEVICE = 0020000;

  static final int UMASK = 022;

  static final GroupPrincipal OWNER = new ProcessUser();

  final int type;
  int mode;
  UserPrincipal owner = OWNER;
  GroupPrincipal group = OWNER;
  int userId;
  int groupId;

  /// The inode number. It is assigned on first use, and is 0 until then.
  long inodeNumber;

  FileTime created = RealAttributes.TIME;
  FileTime modified = created;

  /// The access time. Reads do not update it, as with the mount option `noatime`.
  FileTime accessed = created;

  /// When the content or an attribute last changed.
  FileTime changed = created;

  final Set<String> dosFlags = new TreeSet<>();
  final Map<String, byte[]> extended = new TreeMap<>();

  /// What a symbolic link points to.
  @Nullable String target;

  /// If this is a device, the function that returns the bytes for a read of a given length;
  /// otherwise null. Devices discard writes.
  @Nullable IntFunction<byte[]> device;

  /// Maps each file lock to the process that took it.
  final Map<FileLock, @Nullable DiskUser> locks = new LinkedHashMap<>();

  /// The watches of a directory.
  final List<SimWatchService.Key> watches = new ArrayList<>();

  /// The directory that contains this file, and the file's name in it. When the file changes, that
  /// directory's watchers receive an event with this name.
  private @Nullable Metadata parent;

  private @Nullable String name;

  /// The key to which the file was last renamed, for reports; null if it was not.
  @Nullable String renamedTo;

  /// The changes since the last sync, if the run is traced.
  final List<FileOperation> unsynced = new ArrayList<>();

  private record ProcessUser() implements GroupPrincipal {
    @Override
    public String getName() {
      return System.getProperty("user.name", "root");
    }

    @Override
    public String toString() {
      return getName();
    }
  }

  Metadata(int type) {
    this.type = type;
    this.mode =
        switch (type) {
          case FILE -> 0666 & ~UMASK;
          case DIRECTORY -> 0777 & ~UMASK;
          case DEVICE -> 0666;
          default -> 0777;
        };
  }

  static Metadata ofDevice(IntFunction<byte[]> reads) {
    Metadata metadata = new Metadata(DEVICE);
    metadata.device = reads;
    return metadata;
  }

  /// Returns metadata with the mode of a real file or directory. The caller must suspend the
  /// simulation with `Carrier.outside`.
  static Metadata ofReal(Path real) {
    Metadata metadata = new Metadata(Files.isDirectory(real) ? DIRECTORY : FILE);
    try {
      metadata.mode = RealAttributes.mode((Integer) Files.getAttribute(real, "unix:mode")) & 07777;
    } catch (IOException | UnsupportedOperationException _) {
      // Keep the default mode if the operating system reports none.
    }
    return metadata;
  }

  /// Copies the attributes that `COPY_ATTRIBUTES` preserves.
  void copyFrom(Metadata source) {
    mode = source.mode;
    owner = source.owner;
    group = source.group;
    userId = source.userId;
    groupId = source.groupId;
    modified = source.modified;
    accessed = source.accessed;
    dosFlags.addAll(source.dosFlags);
    extended.putAll(source.extended);
  }

  /// Names the file in a report, by a key that it has or had.
  String describe(String key) {
    return Keys.name(key)
        + (renamedTo == null || renamedTo.equals(key)
            ? ""
            : " (renamed to " + Keys.name(renamedTo) + ")");
  }

  void locate(Metadata parent, String name) {
    this.parent = parent;
    this.name = name;
  }

  void onCreated(FileTime now) {
    created = now;
    modified = now;
    accessed = now;
    changed = now;
  }

  void onWritten(FileTime now) {
    modified = now;
    onChanged(now);
  }

  void onChanged(FileTime now) {
    changed = now;
    if (parent != null && name != null) {
      parent.signal(ENTRY_MODIFY, name);
    }
  }

  /// Called when this directory has gained or lost an entry.
  void onEntry(WatchEvent.Kind<Path> kind, String entry, FileTime now) {
    modified = now;
    changed = now;
    signal(kind, entry);
  }

  private void signal(WatchEvent.Kind<Path> kind, String entry) {
    for (SimWatchService.Key watch : List.copyOf(watches)) {
      watch.onEvent(kind, entry);
    }
  }

  void onDeleted() {
    for (SimWatchService.Key watch : List.copyOf(watches)) {
      watch.onDirectoryDeleted();
    }
  }
}
