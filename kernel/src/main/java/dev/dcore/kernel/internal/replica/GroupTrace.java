package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.internal.base.TraceName;
import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.monitoring.TraceFields;
import dev.dcore.kernel.monitoring.TraceRecord;

/// Trace events of a Raft replica's storage and state machine. The events of the Raft protocol are
/// in `RaftTrace`.
public sealed interface GroupTrace extends TraceRecord {
  /// The replica has recovered its files, and starts Raft.
  ///
  /// @param state the last index in the checkpoint that was loaded
  /// @param boundary the last compacted index
  /// @param entries the number of log entries after the boundary
  @TraceName("group-opened")
  record Opened(long state, long boundary, long entries, long term)
      implements GroupTrace, Notable {}

  /// A committed entry was applied to the state machine.
  @TraceName("group-carried-out")
  record Carried(Entry entry) implements GroupTrace {
    @Override
    public void describe(TraceFields fields) {
      fields
          .field("index", entry.index())
          .field("term", entry.term())
          .field("checksum", entry.checksum());
    }
  }

  /// The replica noticed something unexpected and continues to run.
  @TraceName("group-noted")
  record Noted(String note) implements GroupTrace, Warning {}

  /// The replica has stopped: it neither writes nor votes until it is reopened.
  @TraceName("group-stopped")
  record Stopped(String reason) implements GroupTrace, Warning {}

  /// A checkpoint has become durable.
  ///
  /// @param ordinal the checkpoint's sequence number
  /// @param position the last log index that the checkpoint includes
  /// @param droppable the highest log index that all retained checkpoints include. The log can be
  ///   compacted up to this index
  @TraceName("group-checkpointed")
  record Checkpointed(long ordinal, long position, long droppable) implements GroupTrace, Notable {}
}
