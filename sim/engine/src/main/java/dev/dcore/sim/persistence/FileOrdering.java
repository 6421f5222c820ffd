package dev.dcore.sim.persistence;

import java.util.Map;
import java.util.TreeMap;

/// Computes when a simulated disk operation may start. It follows the same ordering rules as the
/// real disk interface: operations on one file run in order, except that reads and writes need not
/// wait for a sync in flight.
final class FileOrdering {
  /// How an operation is ordered with others on the same file.
  enum Kind {
    /// A read, write or reservation. It may start while a sync is in flight.
    TRANSFER,
    /// Waits for all earlier operations.
    SYNC,
    /// Waits for all earlier operations, and all later ones wait for it.
    BARRIER
  }

  /// Above this many tracked files, the idle ones are evicted.
  private static final int NAMES_MAX = 64;

  /// The times at which a file's last transfer and last sync end. A barrier counts as both.
  private record BusyUntil(long transfersEndNanos, long syncsEndNanos) {
    static final BusyUntil FREE = new BusyUntil(0, 0);

    long endNanos() {
      return Math.max(transfersEndNanos, syncsEndNanos);
    }
  }

  private final Map<String, BusyUntil> busyByFile = new TreeMap<>();

  /// Returns the earliest time at which an operation of this kind may start on the named file.
  long beginNanos(Kind kind, String name, long nowNanos) {
    BusyUntil busy = busyByFile.getOrDefault(name, BusyUntil.FREE);
    return Math.max(nowNanos, kind == Kind.TRANSFER ? busy.transfersEndNanos : busy.endNanos());
  }

  /// Records that an operation keeps the named file busy until `untilNanos`.
  void occupy(Kind kind, String name, long untilNanos, long nowNanos) {
    BusyUntil busy = busyByFile.getOrDefault(name, BusyUntil.FREE);
    busyByFile.put(
        name,
        new BusyUntil(
            kind == Kind.SYNC ? busy.transfersEndNanos : untilNanos,
            kind == Kind.TRANSFER ? busy.syncsEndNanos : untilNanos));
    if (busyByFile.size() > NAMES_MAX) {
      busyByFile.values().removeIf(each -> each.endNanos() <= nowNanos);
    }
  }
}
