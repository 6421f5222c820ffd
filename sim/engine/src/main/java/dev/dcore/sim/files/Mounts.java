package dev.dcore.sim.files;

import static dev.dcore.sim.files.FileTree.parent;
import static dev.dcore.sim.files.FileTree.prefix;

import dev.dcore.sim.persistence.DirectFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The file tree that a simulated program's `main` method shares with the nodes of a
/// `LocalCluster`. It holds temporary files, and mounts each node's disk at the node's data
/// directory.
///
/// A simulated disk stores only files, so this class keeps track of empty directories itself. They
/// therefore survive any crash. A *key* is an absolute path without its leading slash.
final class Mounts implements FileTree {
  /// Maps mount points to disks. The root's mount point is empty, and all others end with a slash.
  private final NavigableMap<String, DirectFiles> disks = new TreeMap<>();

  private final SortedSet<String> directories = new TreeSet<>(List.of("", "tmp"));

  /// The data directories and temporary files. Paths at or below these keys are simulated instead
  /// of real. The root is never in this set, because that would hide the real class path.
  private final Set<String> simulated = new TreeSet<>();

  /// Maps a file's handle, or a directory's key, to its metadata.
  private final Map<Object, Metadata> metadata = new LinkedHashMap<>();

  /// Deleted and replaced files, by directory. A power loss can bring them back until the directory
  /// is synced. After that, their entries in [#metadata] would only keep their contents in memory.
  private final Map<String, List<DirectFiles.Open>> unlinked = new TreeMap<>();

  /// Where a file is stored: a disk, and the file's name relative to that disk's mount point.
  private record Location(DirectFiles disk, String name) {
    DirectFiles.@Nullable Open find() {
      return disk.find(name);
    }
  }

  Mounts(DirectFiles root) {
    disks.put("", root);
  }

  void add(String directory, DirectFiles disk) {
    String prefix = prefix(directory);
    for (String key : files(directory)) {
      disk.load(key.substring(prefix.length()), read(key));
      locate(key).disk.delete(locate(key).name);
    }
    disks.put(prefix, disk);
    simulate(directory);
  }

  /// Redirects all paths at or below this key from the real file system to simulated files.
  void simulate(String key) {
    simulated.add(key);
  }

  /// Converts a path to a key. A relative path is resolved against the root.
  @Override
  public String key(String name) {
    return Keys.withoutDrive(Path.of(name));
  }

  @Override
  public boolean covers(String key, boolean changes) {
    for (String ancestor = key; !ancestor.isEmpty(); ancestor = parent(ancestor)) {
      if (simulated.contains(ancestor)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public DirectFiles.@Nullable Open find(String key) {
    return locate(key).find();
  }

  @Override
  public Metadata metadata(String key) {
    DirectFiles.Open file = find(key);
    return metadata.computeIfAbsent(
        file == null ? key : file,
        _ -> new Metadata(file == null ? Metadata.DIRECTORY : Metadata.FILE));
  }

  @Override
  public DirectFiles disk(String key) {
    return locate(key).disk;
  }

  @Override
  public void createFile(String key) {
    var _ = disk(key).findOrCreate(locate(key).name);
  }

  @Override
  public void syncDirectory(String key) {
    disk(key).syncDirectory(locate(key).name);
    List<DirectFiles.Open> gone = unlinked.remove(key);
    if (gone != null) {
      files(key).stream().map(this::find).forEach(file -> gone.removeIf(each -> each.equals(file)));
      gone.forEach(metadata::remove);
    }
  }

  private void beforeUnlink(String key) {
    DirectFiles.Open file = find(key);
    if (file != null) {
      unlinked.computeIfAbsent(parent(key), _ -> new ArrayList<>()).add(file);
    }
  }

  private Location locate(String key) {
    // The search ends at the root, where a disk is always mounted.
    for (String ancestor = key; ; ancestor = parent(ancestor)) {
      String mount = prefix(ancestor);
      DirectFiles disk = disks.get(mount);
      if (disk != null) {
        return new Location(disk, key.substring(Math.min(key.length(), mount.length())));
      }
    }
  }

  private byte[] read(String key) {
    DirectFiles.Open file = Objects.requireNonNull(locate(key).find());
    return file.read(0, Math.toIntExact(file.length()));
  }

  @Override
  public boolean isFile(String key) {
    return locate(key).find() != null;
  }

  @Override
  public boolean isDirectory(String key) {
    return directories.contains(key) || !files(key).isEmpty();
  }

  @Override
  public void createDirectory(String key) {
    locate(key).disk.createDirectory(locate(key).name);
    directories.add(key);
  }

  @Override
  public void delete(String key) {
    beforeUnlink(key);
    locate(key).disk.delete(locate(key).name);
    directories.remove(key);
    metadata.remove(key);
    directories.add(parent(key));
  }

  @Override
  public void move(String from, String to) {
    beforeUnlink(to);
    for (String file : isFile(from) ? List.of(from) : files(from)) {
      Location source = locate(file);
      Location target = locate(to + file.substring(from.length()));
      if (source.disk.equals(target.disk)) {
        source.disk.rename(source.name, target.name);
      } else {
        target.disk.load(target.name, read(file));
        source.disk.delete(source.name);
      }
    }
    for (String directory :
        List.copyOf(directories.subSet(from, prefix(from) + Character.MAX_VALUE))) {
      if (prefix(directory).startsWith(prefix(from))) {
        directories.remove(directory);
        String moved = to + directory.substring(from.length());
        directories.add(moved);
        metadata.put(moved, metadata(directory));
        metadata.remove(directory);
      }
    }
    directories.add(parent(from));
  }

  @Override
  public SortedSet<String> children(String directory) {
    String prefix = prefix(directory);
    SortedSet<String> below = files(directory);
    below.addAll(directories.subSet(prefix, prefix + Character.MAX_VALUE));
    below.remove(directory);
    SortedSet<String> children = new TreeSet<>();
    for (String key : below) {
      int end = key.indexOf('/', prefix.length());
      children.add(key.substring(prefix.length(), end < 0 ? key.length() : end));
    }
    return children;
  }

  /// The keys of all files below a directory.
  private SortedSet<String> files(String directory) {
    String prefix = prefix(directory);
    SortedSet<String> keys = new TreeSet<>();
    disks.forEach(
        (mount, disk) -> {
          if (mount.startsWith(prefix) || prefix.startsWith(mount)) {
            String inside = prefix.substring(Math.min(prefix.length(), mount.length()));
            disk.names(inside).forEach(name -> keys.add(mount + name));
          }
        });
    return keys;
  }
}
