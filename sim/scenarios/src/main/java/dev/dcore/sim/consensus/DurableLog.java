package dev.dcore.sim.consensus;

import dev.dcore.kernel.internal.raft.Boundary;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.raft.Entry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// Tracks one simulated replica's log, and how much of it must survive a crash. This *durable
/// prefix* consists of the entries that the replica has acknowledged or reported as synced. Only a
/// truncation or a snapshot shortens it.
final class DurableLog {
  /// The last entry of a log. Voters compare these to decide which log is more up to date (Ongaro's
  /// thesis, section 3.6.1).
  record End(long term, long index) {
    /// Returns whether this log is at least as up to date as the other.
    boolean isAsUpToDateAs(End other) {
      return term > other.term || (term == other.term && index >= other.index);
    }
  }

  /// A configuration, and the index from which it applies.
  private record ConfigurationAt(long index, Configuration configuration) {}

  private final ReplicaLog log = new ReplicaLog();
  private final Deque<ConfigurationAt> configurations = new ArrayDeque<>();
  private long durableIndex;

  /// Replaces the log with the one that the replica recovered from its disk, all of which is
  /// durable.
  ///
  /// @return the index of the first entry that should have survived but is missing, or 0 if nothing
  ///   was lost
  long begin(Boundary boundary, List<Entry> entries) {
    ReplicaLog recoveredLog = new ReplicaLog();
    recoveredLog.reset(boundary.index(), boundary.term());
    entries.forEach(recoveredLog::append);
    long lost = firstLost(recoveredLog);
    reset(boundary);
    entries.forEach(this::append);
    durableIndex = log.lastIndex();
    return lost;
  }

  /// Returns the index of the first durable entry that the recovered log lacks, or 0. Nothing
  /// counts as lost if the recovered log starts at a snapshot that conflicts with the old log,
  /// because installing such a snapshot discards the log.
  private long firstLost(ReplicaLog recovered) {
    long base = recovered.baseIndex();
    if (base > log.baseIndex() && log.term(base) != recovered.baseTerm()) {
      return 0;
    }
    for (long index = Math.max(base, log.baseIndex()) + 1; index <= durableIndex; index++) {
      if (recovered.term(index) != log.term(index)) {
        return index;
      }
    }
    return 0;
  }

  void reset(Boundary boundary) {
    log.reset(boundary.index(), boundary.term());
    configurations.clear();
    configurations.add(new ConfigurationAt(boundary.index(), boundary.configuration()));
    durableIndex = boundary.index();
  }

  void append(Entry entry) {
    log.append(entry);
    if (entry.kind() == Entry.Kind.CONFIGURATION) {
      configurations.add(new ConfigurationAt(entry.index(), Configuration.decode(entry.data())));
    }
  }

  /// Removes the entries from this index on, and shortens the durable prefix accordingly.
  void truncateFrom(long index) {
    log.truncateFrom(index);
    durableIndex = Math.min(durableIndex, index - 1);
    while (configurations.size() > 1 && configurations.getLast().index() >= index) {
      configurations.removeLast();
    }
  }

  /// Extends the durable prefix.
  void markDurable(long through) {
    durableIndex = Math.max(durableIndex, Math.min(through, log.lastIndex()));
  }

  long durableIndex() {
    return durableIndex;
  }

  /// Returns the term of an entry, or -1 if it is unknown.
  long term(long index) {
    return log.term(index);
  }

  /// Returns whether the entry is in the log with this term, or is covered by the snapshot.
  boolean has(long index, long term) {
    return index <= log.baseIndex() || log.term(index) == term;
  }

  Entry get(long index) {
    return log.get(index);
  }

  /// Returns whether [#get] can return the entry at this index.
  boolean holds(long index) {
    return log.has(index);
  }

  /// The voters, as this replica sees them.
  Configuration configuration() {
    return configurations.isEmpty() ? Configuration.NONE : configurations.getLast().configuration();
  }

  /// Returns the term and index of the last entry. The replica sends these when it requests votes.
  End end() {
    return endAt(log.lastIndex());
  }

  /// The last durable entry. Even after a crash, the replica may vote only for a candidate whose
  /// log is at least this up to date.
  End durableEnd() {
    return endAt(durableIndex);
  }

  private End endAt(long index) {
    return new End(log.term(index), index);
  }
}
