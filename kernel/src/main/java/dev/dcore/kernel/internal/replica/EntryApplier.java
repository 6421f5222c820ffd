package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.raft.Boundary;
import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.raft.Raft;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.store.Applied;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Applies committed Raft entries to the state, and passes each result to the callers that wait for
/// it. It works in bounded batches, so that a backlog does not delay heartbeats.
///
/// Invariant: entries are applied once, in log order, and only when they are committed. If this
/// replica is the only voter, all entries that it recovers from disk count as committed (see
/// [#applyRecovered]). The applied index is [GroupState#position].
final class EntryApplier {
  /// Maximum cost of one batch, which amounts to a few milliseconds of work. Each entry costs 1,
  /// plus 1 for each key that it writes.
  private static final int BATCH_COST_MAX = 500;

  /// The number of data bytes that add 1 to an entry's cost.
  private static final int BYTES_PER_COST_UNIT = 8 << 10;

  private final RaftDriver driver;
  private final GroupState state;
  private final GroupCallers callers;
  private final CommitHint hint;
  private final BooleanSupplier paused;
  private final Consumer<TraceEvent> trace;

  /// The highest index that Raft has reported as committed. It never decreases while the replica
  /// stays in the same Raft group.
  private long commitIndex;

  /// The last index that was applied before the restart, or 0 if it is unknown. It comes from the
  /// [CommitHint], a small file that records the applied index on a best-effort basis.
  private long hintedIndex;

  /// The last log index that was recovered from disk at startup.
  private long recoveredIndex;

  /// @param paused a check that returns true while applying is suspended
  EntryApplier(
      RaftDriver driver,
      GroupState state,
      GroupCallers callers,
      CommitHint hint,
      BooleanSupplier paused,
      Consumer<TraceEvent> trace) {
    this.driver = driver;
    this.state = state;
    this.callers = callers;
    this.hint = hint;
    this.paused = paused;
    this.trace = trace;
  }

  /// Initialises `recoveredIndex` and `hintedIndex` from the log that was read from disk at
  /// startup.
  void onRecovered(Boundary boundary, List<Entry> entries, long group) {
    recoveredIndex = entries.isEmpty() ? boundary.index() : entries.getLast().index();
    hintedIndex = hint.indexIn(entries, group);
    Invariant.check(hintedIndex <= recoveredIndex, "the hinted entry must be in the log");
  }

  /// Forgets the indexes of the old Raft group. Called when the replica joins the new group that a
  /// restore from backup has created.
  void reset() {
    commitIndex = 0;
    hintedIndex = 0;
  }

  /// Returns the index that was applied before the restart. Local reads wait for it, so that a
  /// restart does not make them return older data.
  long hintedIndex() {
    return hintedIndex;
  }

  /// Raises the commit index.
  ///
  /// @return whether the caller should apply a batch now. It is false if committed entries were
  ///   already waiting, because a batch is then already scheduled for the replica's next wake-up
  boolean onCommitted(long index) {
    Invariant.check(index > commitIndex, "the commit index must increase");
    boolean hadBacklog = hasWork();
    commitIndex = index;
    return !hadBacklog && hasWork();
  }

  /// Whether a committed entry can be applied now.
  boolean hasWork() {
    return state.position() < commitIndex && !paused.getAsBoolean();
  }

  /// Applies committed entries, up to the cost limit of one batch.
  ///
  /// @param group the Raft group's number, for the commit hint
  /// @return null on success, or the failure if an entry cannot be applied. The caller must then
  ///   stop the replica
  @Nullable ReplicaFailure applyBatch(long nowNanos, long group) {
    int cost = 0;
    while (hasWork() && cost < BATCH_COST_MAX) {
      Raft raft = driver.raft();
      Entry entry = raft.entry(state.position() + 1);
      trace.accept(new GroupTrace.Carried(entry));
      Applied applied = state.apply(entry);
      if (applied == null) {
        return Invariant.present(state.failure(), "an entry failed without a reason")
            .prefixed("entry " + entry.index() + " cannot be applied: ");
      }
      if (entry.index() > hintedIndex && !raft.votesAlone()) {
        hint.onApplied(group, entry);
      }
      callers.onApplied(nowNanos, entry, applied, raft.leads() && entry.term() == raft.term());
      int keys = applied instanceof Applied.Executed executed ? executed.written().size() : 0;
      cost += 1 + keys + entry.data().length / BYTES_PER_COST_UNIT;
    }
    return null;
  }

  /// Called when the replica stops. If it is the only voter, this applies the remaining entries
  /// that were recovered from disk, so that local reads still see them. That is safe without a
  /// commit, because there is no other voter that could overwrite those entries.
  void applyRecovered() {
    Raft raft = driver.raft();
    while (raft.votesAlone() && state.failure() == null && state.position() < recoveredIndex) {
      var _ = state.apply(raft.entry(state.position() + 1));
    }
  }
}
