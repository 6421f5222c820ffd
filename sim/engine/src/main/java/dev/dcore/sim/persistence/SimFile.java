package dev.dcore.sim.persistence;

import dev.dcore.kernel.base.Choice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One simulated file: the cached content that reads see, the durable content, and the unsynced
/// changes. A change becomes durable only through a sync or by surviving a power loss. Names are
/// kept separately, in [SimDirectory].
final class SimFile {
  /// An unsynced change.
  sealed interface Change {
    /// Returns the number of the operation that made the change, in order of submission.
    long ordinal();

    record Written(long ordinal, long offset, byte[] bytes) implements Change {}

    record Resized(long ordinal, long length) implements Change {}
  }

  private final SimBytes cached;
  private final SimBytes durable;
  private final List<Change> changes = new ArrayList<>();
  private final SortedSet<Long> unreadable = new TreeSet<>();

  /// The file's only handle for synchronous access, created on demand.
  DirectFiles.@Nullable Open direct;

  /// Receives a description of the data that this file lost in a power loss. See
  /// [DirectFiles.Open#onLoss].
  @Nullable Consumer<String> lossListener;

  SimFile() {
    this(new SimBytes());
  }

  private SimFile(SimBytes content) {
    this.cached = content;
    this.durable = content.copy();
  }

  /// Returns a file whose content is already durable.
  static SimFile of(byte[] content) {
    SimBytes bytes = new SimBytes();
    bytes.write(0, content, 0, content.length);
    return new SimFile(bytes);
  }

  long length() {
    return cached.length();
  }

  byte[] read(long offset, int count) {
    return cached.read(offset, count);
  }

  void read(long offset, int count, ByteBuffer target) {
    cached.read(offset, count, target);
  }

  boolean isBlank(long offset, int count) {
    return cached.isBlank(offset, count);
  }

  void write(long ordinal, long offset, byte[] bytes) {
    long oldLength = cached.length();
    cached.write(offset, bytes, 0, bytes.length);
    changes.add(new Change.Written(ordinal, offset, bytes));
    if (cached.length() > oldLength) {
      changes.add(new Change.Resized(ordinal, cached.length()));
    }
  }

  void resize(long ordinal, long length) {
    if (length != cached.length()) {
      cached.resize(length);
      changes.add(new Change.Resized(ordinal, length));
    }
  }

  /// Makes the changes of all earlier operations durable.
  void sync(long beforeOrdinal) {
    for (Change change : covered(beforeOrdinal)) {
      persist(change);
    }
    covered(beforeOrdinal).clear();
  }

  /// The sectors that a sync would write.
  List<Long> coveredSectors(long beforeOrdinal, int sectorBytes) {
    SortedSet<Long> sectors = new TreeSet<>();
    for (Change change : covered(beforeOrdinal)) {
      if (change instanceof Change.Written(long _, long offset, byte[] bytes)) {
        for (long at = offset / sectorBytes; at * sectorBytes < offset + bytes.length; at++) {
          sectors.add(at);
        }
      }
    }
    return List.copyOf(sectors);
  }

  /// Simulates a failed sync. Each change that the sync should have written is, at random, either
  /// persisted or dropped. A dropped change stays readable but never becomes durable, as when the
  /// kernel marks pages clean after a write error.
  ///
  /// @return the number of dropped changes
  int failSync(long beforeOrdinal, Choice random) {
    int dropped = 0;
    for (Change change : covered(beforeOrdinal)) {
      if (random.chance(0.5)) {
        persist(change);
      } else {
        dropped++;
      }
    }
    covered(beforeOrdinal).clear();
    return dropped;
  }

  /// Returns the changes that a sync must write: those made by operations before the given ordinal.
  private List<Change> covered(long beforeOrdinal) {
    int count = 0;
    while (count < changes.size() && changes.get(count).ordinal() < beforeOrdinal) {
      count++;
    }
    return changes.subList(0, count);
  }

  private void persist(Change change) {
    switch (change) {
      case Change.Written(long _, long offset, byte[] bytes) ->
          durable.write(offset, bytes, 0, bytes.length);
      case Change.Resized(long _, long length) -> durable.resize(length);
    }
  }

  /// Returns the last unsynced write, or null.
  Change.@Nullable Written lastWrite() {
    for (Change change : changes.reversed()) {
      if (change instanceof Change.Written written) {
        return written;
      }
    }
    return null;
  }

  List<Change> changes() {
    return changes;
  }

  /// Returns the durable content.
  SimBytes durable() {
    return durable;
  }

  /// Discards the cache and the unsynced changes, after a power loss.
  void revertToDurable() {
    if (lossListener != null) {
      reportLoss(lossListener);
    }
    changes.clear();
    cached.copyFrom(durable);
  }

  private void reportLoss(Consumer<String> listener) {
    List<String> parts = new ArrayList<>();
    if (durable.length() != cached.length()) {
      parts.add("has " + durable.length() + " bytes instead of " + cached.length());
    }
    long offset = cached.mismatch(durable);
    if (offset >= 0) {
      parts.add("first differs at offset " + offset);
    }
    if (!parts.isEmpty()) {
      listener.accept(String.join(" and ", parts));
    }
  }

  /// Corrupts the stored data, by applying the function to both the cached and the durable content.
  void corrupt(Consumer<SimBytes> change) {
    change.accept(cached);
    change.accept(durable);
  }

  /// Makes reads of a sector fail until it is overwritten.
  void breakSector(long sector) {
    unreadable.add(sector);
  }

  void repairSectors(long firstSector, long lastSector) {
    unreadable.subSet(firstSector, lastSector + 1).clear();
  }

  boolean readable(long firstSector, long lastSector) {
    return unreadable.subSet(firstSector, lastSector + 1).isEmpty();
  }
}
