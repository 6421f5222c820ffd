package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.ArrayList;
import java.util.List;

/// The in-memory tail of the Raft log, and the configurations that it contains. A configuration
/// takes effect when its entry is appended, committed or not, and is undone if the entry is
/// truncated (section 4.1 of Ongaro's dissertation). The *boundary* is the last index that has been
/// compacted out of memory.
///
/// Invariants: indexes have no gaps, terms never decrease, and `boundary <= applied <= lastIndex`.
/// So only applied entries are compacted, and only unapplied ones are truncated.
final class RaftLog {
  /// The term of an index that is not in the log.
  static final long UNKNOWN = -1;

  /// A configuration and the index from which it is in effect.
  private record ConfigChange(long index, Configuration configuration) {}

  /// The entries from `boundaryIndex + 1` on. The newest may not be durable yet.
  private final List<Entry> entries = new ArrayList<>();

  /// The configurations in index order. The list is never empty, because its first element is the
  /// configuration at the boundary.
  private final List<ConfigChange> configurations =
      new ArrayList<>(List.of(new ConfigChange(0, Configuration.NONE)));

  /// The last index that has been compacted out of memory.
  private long boundaryIndex;

  private long boundaryTerm;

  /// The memory used by all entries.
  private long bytes;

  /// The last index that the state machine has applied.
  private long applied;

  /// The memory used by the applied entries.
  private long appliedBytes;

  void reset(Boundary boundary) {
    entries.clear();
    bytes = 0;
    applied = boundary.index();
    appliedBytes = 0;
    boundaryIndex = boundary.index();
    boundaryTerm = boundary.term();
    configurations.clear();
    configurations.add(new ConfigChange(boundary.index(), boundary.configuration()));
  }

  long boundary() {
    return boundaryIndex;
  }

  long lastIndex() {
    return boundaryIndex + entries.size();
  }

  long lastTerm() {
    return entries.isEmpty() ? boundaryTerm : entries.getLast().term();
  }

  boolean has(long index) {
    return index > boundaryIndex && index <= lastIndex();
  }

  Entry get(long index) {
    Invariant.check(has(index), "the entry is not in memory");
    return entries.get((int) (index - boundaryIndex - 1));
  }

  /// Returns the term of the entry at `index`. Returns [#UNKNOWN] unless that entry is in memory or
  /// is the boundary.
  long term(long index) {
    if (index == boundaryIndex) {
      return boundaryTerm;
    }
    return has(index) ? get(index).term() : UNKNOWN;
  }

  void append(Entry entry) {
    Invariant.check(entry.index() == lastIndex() + 1, "log indexes must be consecutive");
    Invariant.check(entry.term() >= lastTerm(), "terms must not decrease along the log");
    entries.add(entry);
    bytes += entry.memoryBytes();
    if (entry.kind() == Entry.Kind.CONFIGURATION) {
      configurations.add(new ConfigChange(entry.index(), Configuration.decode(entry.data())));
    }
  }

  void truncateFrom(long index) {
    Invariant.check(index > applied, "cannot truncate applied entries");
    Invariant.check(has(index), "the truncation index is not in the log");
    bytes -= bytes(index - 1, lastIndex());
    entries.subList((int) (index - boundaryIndex - 1), entries.size()).clear();
    configurations.subList(1, configurations.size()).removeIf(change -> change.index() >= index);
  }

  void compactThrough(long index) {
    long term = term(index);
    Invariant.check(term != UNKNOWN, "the compaction index is not in the log");
    Invariant.check(index <= applied, "cannot compact unapplied entries");
    long freed = bytes(boundaryIndex, index);
    bytes -= freed;
    appliedBytes -= freed;
    Invariant.check(appliedBytes >= 0 && appliedBytes <= bytes, "the log's sizes do not add up");
    entries.subList(0, (int) (index - boundaryIndex)).clear();
    boundaryIndex = index;
    boundaryTerm = term;
    Configuration atBoundary = configuration(index);
    configurations.removeIf(change -> change.index() <= index);
    configurations.addFirst(new ConfigChange(index, atBoundary));
  }

  /// The latest configuration, committed or not.
  Configuration configuration() {
    return configurations.getLast().configuration();
  }

  /// The index from which the latest configuration is in effect.
  long configurationIndex() {
    return configurations.getLast().index();
  }

  /// The configuration in effect at that index.
  Configuration configuration(long index) {
    Configuration found = configurations.getFirst().configuration();
    for (ConfigChange change : configurations) {
      if (change.index() <= index) {
        found = change.configuration();
      }
    }
    return found;
  }

  /// Whether the node is a voter in any configuration since the boundary.
  boolean votes(NodeId id) {
    return configurations.stream().anyMatch(change -> change.configuration().votes(id));
  }

  /// Returns as many entries as fit into `bytesMax`, starting at index `from`. The first entry is
  /// included even if it is larger than the limit.
  List<Entry> slice(long from, int bytesMax) {
    int begin = (int) (from - boundaryIndex - 1);
    int end = begin;
    long bytes = 0;
    while (end < entries.size() && (end == begin || bytes + entries.get(end).bytes() <= bytesMax)) {
      bytes += entries.get(end).bytes();
      end++;
    }
    return entries.subList(begin, end);
  }

  void appliedTo(long through) {
    while (applied < through) {
      applied++;
      appliedBytes += get(applied).memoryBytes();
    }
  }

  long applied() {
    return applied;
  }

  long appliedBytes() {
    return appliedBytes;
  }

  /// The memory used by the unapplied entries.
  long waitingBytes() {
    return bytes - appliedBytes;
  }

  /// Returns the lowest index through which the log must be compacted so that at most `bytesMax`
  /// bytes of applied entries stay in memory.
  long boundaryKeeping(long bytesMax) {
    long remainingBytes = appliedBytes;
    long index = boundaryIndex;
    while (remainingBytes > bytesMax) {
      index++;
      remainingBytes -= get(index).memoryBytes();
    }
    return index;
  }

  /// The memory used by the entries after `from`, up to and including `through`.
  long bytes(long from, long through) {
    long bytes = 0;
    for (long index = Math.max(from, boundaryIndex) + 1; index <= through; index++) {
      bytes += get(index).memoryBytes();
    }
    return bytes;
  }

  /// Returns the last index up to `index` whose term is at most `term`, or the boundary if there is
  /// none. Both leader and follower use it to skip quickly over the entries in which their logs
  /// differ.
  long findConflictByTerm(long index, long term) {
    long at = Math.min(index, lastIndex());
    while (at > boundaryIndex && term(at) > term) {
      at--;
    }
    return Math.max(at, boundaryIndex);
  }
}
