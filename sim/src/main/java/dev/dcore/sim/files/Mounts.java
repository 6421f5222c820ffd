package dev.dcore.sim.files;

import dev.dcore.sim.persistence.DirectFiles;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The tree of a run's files, by [SimPath#key]. A disk knows only files, so empty directories are
/// kept here, and no crash loses them.
final class Mounts {
  /// By their prefixes: empty, or ending with a slash.
  private final NavigableMap<String, DirectFiles> disks = new TreeMap<>();

  private final SortedSet<String> directories = new TreeSet<>(List.of("", "tmp"));

  /// @param name on that disk
  record Place(DirectFiles disk, String name) {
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
      place(key).disk.delete(place(key).name);
    }
    disks.put(prefix, disk);
  }

  Place place(String key) {
    for (Map.Entry<String, DirectFiles> disk : disks.descendingMap().entrySet()) {
      if (prefix(key).startsWith(disk.getKey())) {
        return new Place(
            disk.getValue(), key.substring(Math.min(key.length(), disk.getKey().length())));
      }
    }
    throw new IllegalStateException("the root holds every path");
  }

  byte[] read(String key) {
    DirectFiles.Open file = Objects.requireNonNull(place(key).find());
    return file.read(0, Math.toIntExact(file.length()));
  }

  boolean isFile(String key) {
    return place(key).find() != null;
  }

  boolean isDirectory(String key) {
    return directories.contains(key) || !files(key).isEmpty();
  }

  boolean exists(String key) {
    return isFile(key) || isDirectory(key);
  }

  void createDirectory(String key) {
    place(key).disk.createDirectory(place(key).name);
    directories.add(key);
  }

  /// Of a file, or of an empty directory. Its parent stays.
  void delete(String key) {
    place(key).disk.delete(place(key).name);
    directories.remove(key);
    directories.add(parent(key));
  }

  /// Of a file or a directory, to a name that is no directory.
  void move(String from, String to) {
    for (String file : isFile(from) ? List.of(from) : files(from)) {
      Place source = place(file);
      Place target = place(to + file.substring(from.length()));
      if (source.disk.equals(target.disk)) {
        source.disk.rename(source.name, target.name);
      } else {
        target.disk.load(target.name, read(file));
        source.disk.delete(source.name);
      }
    }
    for (String directory : List.copyOf(directories)) {
      if (prefix(directory).startsWith(prefix(from))) {
        directories.remove(directory);
        directories.add(to + directory.substring(from.length()));
      }
    }
    directories.add(parent(from));
  }

  /// The names in a directory.
  SortedSet<String> children(String directory) {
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
    SortedSet<String> all = new TreeSet<>();
    disks.forEach(
        (mount, disk) -> {
          if (mount.startsWith(prefix) || prefix.startsWith(mount)) {
            String inside = prefix.substring(Math.min(prefix.length(), mount.length()));
            disk.names(inside).forEach(name -> all.add(mount + name));
          }
        });
    return all;
  }

  static String parent(String key) {
    return key.substring(0, Math.max(0, key.lastIndexOf('/')));
  }

  private static String prefix(String directory) {
    return directory.isEmpty() ? "" : directory + "/";
  }
}
