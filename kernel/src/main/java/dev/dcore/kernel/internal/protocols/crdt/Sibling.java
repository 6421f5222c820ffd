package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.crdt.Dotted;
import java.util.List;

/// One current value of a replicated key. A key has several such values, called siblings, if it was
/// written concurrently and no later update has replaced them.
///
/// @param dot the id of the write, which consists of a writer and a sequence number
/// @param timestamp the time of the write on a [dev.dcore.kernel.crdt.HybridClock]. It is higher
///   than the timestamps of all siblings that the writer had seen
/// @param value the value's bytes, which must not be modified
/// @param ancestors the writes that this value replaced, directly or indirectly. Only the last
///   write of each recent writer is listed. The list is empty for a counter
/// @param ttlMillis the time to live ([Expiry]), or 0 if the value does not expire
/// @param ageMillis a lower bound on the value's age when this copy was made
/// @param presumedAgeMillis the age by the sender's wall clock, if a restart has interrupted the
///   count of `ageMillis`; otherwise 0. It is not stored
/// @param bornMillis when the value was written, by the wall clock of the member that stores or
///   sends this copy; 0 if unknown or not needed
/// @param witness a hash of the name of the member whose wall clock first measured the presumed
///   age; 0 if that is the member that stores this copy, or if there is no such age
public record Sibling(
    Dot dot,
    long timestamp,
    byte[] value,
    List<Dot> ancestors,
    long ttlMillis,
    long ageMillis,
    long presumedAgeMillis,
    long bornMillis,
    long witness)
    implements Dotted {
  /// A sibling that has just been written.
  public Sibling(Dot dot, long timestamp, byte[] value, List<Dot> ancestors, long ttlMillis) {
    this(dot, timestamp, value, ancestors, ttlMillis, 0, 0, 0, 0);
  }

  Sibling withAges(long age, long presumedAge, long born, long witnessedBy) {
    return new Sibling(
        dot, timestamp, value, ancestors, ttlMillis, age, presumedAge, born, witnessedBy);
  }

  Sibling withoutAncestors() {
    return new Sibling(
        dot,
        timestamp,
        value,
        List.of(),
        ttlMillis,
        ageMillis,
        presumedAgeMillis,
        bornMillis,
        witness);
  }

  boolean expires() {
    return ttlMillis > 0;
  }
}
