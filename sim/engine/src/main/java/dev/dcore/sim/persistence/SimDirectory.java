package dev.dcore.sim.persistence;

import dev.dcore.kernel.persistence.Disk;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The file names of a [SimDisk]. It tracks the names that a program currently sees, the names that
/// would survive a power loss, and the unsynced changes that make up the difference. A change
/// becomes durable when its directory is synced. Until then, a power loss may keep or drop each
/// change independently.
final class SimDirectory {
  /// An unsynced change.
  ///
  /// @param serial the change's sequence number
  /// @param directory the directory that must be synced to make the change durable
  private record Change(long serial, String directory, Kind kind, String name, SimFile file) {}

  private sealed interface Kind {
    record Created() implements Kind {}

    record Deleted() implements Kind {}

    record Renamed() implements Kind {}

    record DirectoryCreated() implements Kind {}
  }

  private final SortedMap<String, SimFile> visible = new TreeMap<>();
  private final SortedMap<String, SimFile> durable = new TreeMap<>();
  private final SortedSet<String> directories = new TreeSet<>(List.of(Disk.ROOT));
  private final SortedSet<String> durableDirectories = new TreeSet<>(List.of(Disk.ROOT));
  private final List<Change> changes = new ArrayList<>();
  private long serial;

  static String directory(String name) {
    int slash = name.indexOf('/');
    return slash < 0 ? Disk.ROOT : name.substring(0, slash);
  }

  @Nullable SimFile find(String name) {
    return visible.get(name);
  }

  Collection<SimFile> files() {
    return visible.values();
  }

  /// Returns the files that a program currently sees, by name.
  SortedMap<String, SimFile> visible() {
    return visible;
  }

  SimFile findOrCreate(String name) {
    SimFile file = visible.get(name);
    if (file == null) {
      file = new SimFile();
      visible.put(name, file);
      makeDirectory(directory(name));
      change(directory(name), new Kind.Created(), name, file);
    }
    return file;
  }

  /// Adds a file that is already durable.
  void load(String name, byte[] content) {
    SimFile file = SimFile.of(content);
    visible.put(name, file);
    durable.put(name, file);
    directories.add(directory(name));
    durableDirectories.add(directory(name));
  }

  /// Renames a file. Returns false if the file does not exist.
  boolean rename(String from, String to) {
    SimFile file = visible.remove(from);
    if (file == null) {
      return false;
    }
    visible.put(to, file);
    makeDirectory(directory(to));
    change(directory(to), new Kind.Renamed(), to, file);
    return true;
  }

  void delete(String name) {
    SimFile file = visible.remove(name);
    if (file != null) {
      change(directory(name), new Kind.Deleted(), name, file);
    }
  }

  void clear() {
    visible.clear();
    durable.clear();
    changes.clear();
    directories.retainAll(List.of(Disk.ROOT));
    durableDirectories.retainAll(List.of(Disk.ROOT));
  }

  boolean exists(String directory) {
    return directories.contains(directory);
  }

  /// Returns the number of changes so far.
  long serial() {
    return serial;
  }

  /// Makes a directory's changes durable.
  ///
  /// @param upTo the serial of the last change that the sync covers
  void sync(String directory, long upTo) {
    changes.removeIf(
        change -> {
          boolean covered = covers(change, directory, upTo);
          if (covered) {
            persist(change);
          }
          return covered;
        });
  }

  /// Simulates a power loss, in which `powerLoss` decides which unsynced changes survive.
  ///
  /// @return how many changes were lost
  int losePower(PowerLoss powerLoss) {
    int lost = 0;
    for (Change change : changes) {
      if (powerLoss.nameKept(change.name())) {
        persist(change);
      } else {
        lost++;
      }
    }
    changes.clear();
    durable.keySet().removeIf(name -> !durableDirectories.contains(directory(name)));
    visible.clear();
    visible.putAll(durable);
    directories.retainAll(durableDirectories);
    return lost;
  }

  private static boolean covers(Change change, String directory, long upTo) {
    return change.serial() <= upTo && change.directory().equals(directory);
  }

  void makeDirectory(String directory) {
    if (directories.add(directory)) {
      change(Disk.ROOT, new Kind.DirectoryCreated(), directory, new SimFile());
    }
  }

  private void change(String directory, Kind kind, String name, SimFile file) {
    serial++;
    changes.add(new Change(serial, directory, kind, name, file));
  }

  private void persist(Change change) {
    switch (change.kind()) {
      case Kind.Created _ -> durable.put(change.name(), change.file());
      case Kind.Deleted _ -> durable.remove(change.name(), change.file());
      case Kind.Renamed _ -> {
        // Remove the file's previous durable name, whatever it is: an earlier rename may have been
        // lost.
        durable.values().removeIf(file -> file == change.file());
        durable.put(change.name(), change.file());
      }
      case Kind.DirectoryCreated _ -> durableDirectories.add(change.name());
    }
  }
}
