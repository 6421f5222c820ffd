package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.internal.raft.Boundary;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.raft.Entry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The log with which Raft restarts. It is determined by comparing the entries on disk with the
/// checkpoint.
///
/// If the entries include the checkpoint's last entry, with the same term, they are used. Otherwise
/// they are discarded, because they predate an installed snapshot or end before the checkpoint.
///
/// Invariant: unless there is a failure, the checkpoint's index lies between the boundary and the
/// last entry.
///
/// @param boundary the index and term just before `entries`. After a compaction, they come from the
///   oldest entry on disk, which is kept only so that its term is known.
/// @param entries the entries after the boundary, without gaps
/// @param installInterrupted whether the entries were discarded, as after a crash during a snapshot
///   installation. The log on disk must then be truncated so that it continues after the
///   checkpoint.
/// @param failure the error if entries are missing between the checkpoint and the log, or null
record RecoveredLog(
    Boundary boundary,
    List<Entry> entries,
    boolean installInterrupted,
    @Nullable ReplicaFailure failure) {
  RecoveredLog {
    entries = List.copyOf(entries);
  }

  /// Reconciles the recovered entries with the checkpoint.
  ///
  /// @param log the recovered entries, without gaps
  /// @param checkpoint the last entry of the newest intact checkpoint. Its index is 0 if there is
  ///   no checkpoint.
  static RecoveredLog of(List<Entry> log, Boundary checkpoint) {
    long first = log.isEmpty() ? 0 : log.getFirst().index();
    if (checkpoint.index() == 0) {
      return first > 1 ? failed(checkpoint, first) : new RecoveredLog(checkpoint, log, false, null);
    }
    long last = log.isEmpty() ? 0 : log.getLast().index();
    if (first > checkpoint.index()) {
      return failed(checkpoint, first);
    }
    boolean matches =
        last >= checkpoint.index()
            && log.get((int) (checkpoint.index() - first)).term() == checkpoint.term();
    if (!matches) {
      return new RecoveredLog(checkpoint, List.of(), true, null);
    }
    Entry oldest = log.getFirst();
    Boundary boundary = new Boundary(first, oldest.term(), checkpoint.configuration());
    return new RecoveredLog(boundary, log.subList(1, log.size()), false, null);
  }

  /// The latest configuration in the log, whether or not it is committed.
  Configuration configuration() {
    for (Entry entry : entries.reversed()) {
      if (entry.kind() == Entry.Kind.CONFIGURATION) {
        return Configuration.decode(entry.data());
      }
    }
    return boundary.configuration();
  }

  private static RecoveredLog failed(Boundary checkpoint, long first) {
    String reason = "no intact checkpoint reaches entry " + first + ", where the log begins";
    return new RecoveredLog(checkpoint, List.of(), false, ReplicaFailure.of(reason));
  }
}
