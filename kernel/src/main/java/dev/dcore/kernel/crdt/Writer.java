package dev.dcore.kernel.crdt;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.internal.base.Mix;

/// Identifies a source of CRDT updates. Each writer numbers its updates 1, 2, 3 and so on. A
/// process that may have forgotten its last number must continue as a new writer, so that it never
/// reuses a number.
///
/// Most programs create a writer from a name with [#of]. The lineage and the epoch are needed only
/// to [retire][VersionVector#retire] old writers, which drops their entries from version vectors.
/// All writers of one lineage that started before a given epoch are retired together.
///
/// @param lineage the id of the group to which the writer belongs
/// @param epoch when the writer started, in any unit. Must not be negative
/// @param id a number that distinguishes writers with the same lineage and epoch
@Api
public record Writer(long lineage, long epoch, long id) implements Comparable<Writer> {
  public Writer {
    if (epoch < 0) {
      throw new IllegalArgumentException("a writer's epoch must not be negative");
    }
  }

  /// Returns the writer whose id is a 64-bit hash of the name.
  public static Writer of(String name) {
    return new Writer(0, 0, Mix.combine(0, name));
  }

  @Override
  public int compareTo(Writer other) {
    if (lineage != other.lineage) {
      return Long.compare(lineage, other.lineage);
    }
    return epoch != other.epoch ? Long.compare(epoch, other.epoch) : Long.compare(id, other.id);
  }

  /// Returns the first 32 bits of the id, which tell writers apart in a trace.
  @Override
  public String toString() {
    return "%08x".formatted(id >>> Integer.SIZE);
  }
}
