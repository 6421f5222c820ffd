package dev.dcore.kernel.crdt;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// An immutable record of which updates a replica has seen. Each update is identified by a [Dot],
/// which consists of its writer and a counter. The vector stores the highest dot of each writer,
/// and *covers* that dot and all earlier ones.
///
/// A plain version vector keeps an entry for every writer that ever existed. This one can [#retire]
/// writers to save space. Each [Writer] belongs to a group, called its *lineage*, and has a start
/// time, called its *epoch*. A single [Floor] replaces the entries of all writers in a lineage that
/// started before a given epoch.
///
/// @param dots the highest dot of each writer that is not retired, sorted by writer
/// @param floors at most one floor for each lineage, sorted by lineage
@Api
public record VersionVector(List<Dot> dots, List<Floor> floors) implements Crdt<VersionVector> {
  /// The vector of a state that has seen no update.
  public static final VersionVector EMPTY = new VersionVector(List.of(), List.of());

  /// Marks the writers of `lineage` that started before `epoch` as retired. All their dots count as
  /// covered.
  ///
  /// @hidden
  @Internal
  public record Floor(long lineage, long epoch) {
    public Floor {
      if (epoch < 1) {
        throw new IllegalArgumentException("a floor's epoch must be positive");
      }
    }
  }

  /// @throws IllegalArgumentException if a list is not sorted, or a dot is below a floor
  public VersionVector {
    dots = List.copyOf(dots);
    floors = List.copyOf(floors);
    for (int i = 1; i < floors.size(); i++) {
      if (floors.get(i - 1).lineage() >= floors.get(i).lineage()) {
        throw new IllegalArgumentException("floors must be sorted, one for each lineage");
      }
    }
    for (int i = 0; i < dots.size(); i++) {
      Writer writer = dots.get(i).writer();
      if (retired(floors, writer) || (i > 0 && dots.get(i - 1).writer().compareTo(writer) >= 0)) {
        throw new IllegalArgumentException("dots must be sorted, one for each unretired writer");
      }
    }
  }

  /// Returns whether the update with this dot has been seen. All dots of a retired writer count as
  /// seen.
  public boolean covers(Dot dot) {
    return dot.counter() <= counter(dot.writer()) || retired(dot.writer());
  }

  /// Returns whether this vector covers everything that the other one covers. If neither covers the
  /// other, they are concurrent.
  @SuppressWarnings("ReferenceEquality") // Only a shortcut: joins often return an operand.
  public boolean covers(VersionVector other) {
    if (other == this || other.size() == 0) {
      return true;
    }
    for (Floor floor : other.floors) {
      if (floor.epoch() > floor(floor.lineage())) {
        return false;
      }
    }
    for (Dot dot : other.dots) {
      if (!covers(dot)) {
        return false;
      }
    }
    return true;
  }

  /// Returns the writer's highest counter, or 0 if the writer is unknown or retired.
  public long counter(Writer writer) {
    int at = indexOf(writer);
    return at < 0 ? 0 : dots.get(at).counter();
  }

  /// Returns the dot for the writer's next update.
  ///
  /// @throws IllegalArgumentException if the writer is retired
  public Dot next(Writer writer) {
    if (retired(writer)) {
      throw new IllegalArgumentException("writer " + writer + " is retired: use a new one");
    }
    return new Dot(writer, counter(writer) + 1);
  }

  /// Returns a vector that also covers the dot and all earlier dots of its writer.
  public VersionVector with(Dot dot) {
    if (covers(dot)) {
      return this;
    }
    List<Dot> updated = new ArrayList<>(dots);
    int at = indexOf(dot.writer());
    if (at < 0) {
      updated.add(-at - 1, dot);
    } else {
      updated.set(at, dot);
    }
    return new VersionVector(updated, floors);
  }

  /// Returns the union.
  @Override
  public VersionVector join(VersionVector other) {
    if (other.covers(this)) {
      return other;
    }
    if (covers(other)) {
      return this;
    }
    TreeMap<Long, Floor> highest = new TreeMap<>();
    floors.forEach(floor -> highest.put(floor.lineage(), floor));
    for (Floor floor : other.floors) {
      highest.merge(floor.lineage(), floor, (a, b) -> a.epoch() >= b.epoch() ? a : b);
    }
    List<Dot> merged = new ArrayList<>(other.beyond(this).dots);
    for (Dot dot : dots) {
      if (dot.counter() >= other.counter(dot.writer()) && !other.retired(dot.writer())) {
        merged.add(dot);
      }
    }
    merged.sort(null);
    return new VersionVector(merged, List.copyOf(highest.values()));
  }

  /// Returns the entries of this vector that the other one does not cover.
  public VersionVector beyond(VersionVector other) {
    if (other.covers(this)) {
      return EMPTY;
    }
    return new VersionVector(
        dots.stream().filter(dot -> !other.covers(dot)).toList(),
        floors.stream().filter(floor -> floor.epoch() > other.floor(floor.lineage())).toList());
  }

  /// Returns a vector in which the lineage's writers that started before `epoch` are retired. The
  /// result has no entries for these writers, but covers all their dots, past and future.
  ///
  /// Retire writers only when they have stopped and you have received all their updates. Otherwise
  /// updates can be lost, because a CRDT without tombstones treats an update that is covered but
  /// absent as deleted.
  ///
  /// @hidden
  @Internal
  public VersionVector retire(long lineage, long epoch) {
    if (epoch <= floor(lineage)) {
      return this;
    }
    return join(new VersionVector(List.of(), List.of(new Floor(lineage, epoch))));
  }

  /// Returns whether the writer is retired.
  ///
  /// @hidden
  @Internal
  public boolean retired(Writer writer) {
    return retired(floors, writer);
  }

  /// Returns the epoch below which the lineage's writers are retired, or 0 if none is.
  ///
  /// @hidden
  @Internal
  public long floor(long lineage) {
    return floor(floors, lineage);
  }

  /// Returns the number of entries, which determines the size in memory and in messages.
  public int size() {
    return dots.size() + floors.size();
  }

  private static boolean retired(List<Floor> floors, Writer writer) {
    return writer.epoch() < floor(floors, writer.lineage());
  }

  private static long floor(List<Floor> floors, long lineage) {
    int low = 0;
    int high = floors.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      Floor floor = floors.get(middle);
      if (floor.lineage() == lineage) {
        return floor.epoch();
      } else if (floor.lineage() < lineage) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return 0;
  }

  /// Finds the writer's dot. The result is that of `Collections.binarySearch`, but no `Dot` has to
  /// be allocated as the search key.
  private int indexOf(Writer writer) {
    int low = 0;
    int high = dots.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order = dots.get(middle).writer().compareTo(writer);
      if (order == 0) {
        return middle;
      } else if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -low - 1;
  }
}
