package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.TraceName;
import dev.dcore.kernel.monitoring.TraceFields;
import dev.dcore.kernel.monitoring.TraceRecord;
import java.util.List;

/// The trace events of Raft. Logs and metrics render them, and the simulator's checkers verify
/// Raft's safety properties from them.
public sealed interface RaftTrace extends TraceRecord {
  /// This node's role has changed.
  ///
  /// @param leader the current leader, or [NodeId#NONE] if none is known
  @TraceName("raft-role")
  record RoleChanged(Role role, long term, NodeId leader) implements RaftTrace, Notable {
    @Override
    public void describe(TraceFields fields) {
      fields
          .field("role", role.label())
          .field("term", term)
          .field("leader", leader.equals(NodeId.NONE) ? "-" : leader.toString());
    }
  }

  /// The node has started with this state, which it recovered from disk.
  ///
  /// @param ballot the saved term and vote
  /// @param boundary the last compacted entry
  /// @param entries the log entries after the boundary
  @TraceName("raft-started")
  record Started(Ballot ballot, Boundary boundary, List<Entry> entries) implements RaftTrace {
    public Started {
      entries = List.copyOf(entries);
    }

    @Override
    public void describe(TraceFields fields) {
      fields
          .field("term", ballot.term())
          .field("voted", ballot.votedFor().toString())
          .field("boundary", boundary.index())
          .field("entries", entries.size());
    }
  }

  @TraceName("raft-appended")
  record Appended(Entry entry) implements RaftTrace {
    @Override
    public void describe(TraceFields fields) {
      fields
          .field("index", entry.index())
          .field("term", entry.term())
          .field("kind", entry.kind().name())
          .field("checksum", entry.checksum());
    }
  }

  /// Messages were dropped.
  ///
  /// @param from the sender of the last one
  /// @param count how many were dropped for this reason since the node started
  @TraceName("raft-dropped")
  record Dropped(NodeId from, DroppedMessages.Reason reason, long count) implements RaftTrace {
    @Override
    public Level level() {
      return reason.level();
    }

    @Override
    public void describe(TraceFields fields) {
      fields
          .field("from", from.toString())
          .field("reason", reason.sentence())
          .field("count", count);
    }
  }

  @TraceName("raft-truncated")
  record Truncated(long from) implements RaftTrace {}

  /// The log is durable up to this index.
  @TraceName("raft-durable")
  record Durable(long through) implements RaftTrace {}

  /// The log is committed up to and including the index `through`.
  ///
  /// @param term this node's current term
  @TraceName("raft-committed")
  record Committed(long through, long term) implements RaftTrace {}

  /// The leader's snapshot was installed.
  ///
  /// @param entryTerm the term of the snapshot's last entry
  /// @param term this node's current term
  @TraceName("raft-installed")
  record Installed(long index, long entryTerm, long term) implements RaftTrace, Notable {}

  /// The node started with a damaged log, and may have lost entries that it had acknowledged.
  ///
  /// @param last the last index that the node still has
  /// @param acknowledgedTerm the latest term in which the node may have acknowledged an entry
  @TraceName("raft-tail-cut")
  record TailCut(long last, long acknowledgedTerm) implements RaftTrace, Warning {}

  /// [LogLossRecovery] has determined how far this node's damaged log must catch up. Recovery is
  /// complete once the log reaches this index and term.
  ///
  /// @param by whose answers determined that position: a `leader`, a `majority` or `all`
  @TraceName("raft-tail-settled")
  record TailSettled(String by, long index, long term) implements RaftTrace, Notable {}

  /// This node has recovered from the loss of its saved term and vote. It may vote again in terms
  /// later than `term`.
  @TraceName("raft-ballot-regained")
  record BallotRegained(long term) implements RaftTrace, Notable {}

  /// The node has recovered its lost entries ([LogLossRecovery]). Its log is durable up to `index`.
  @TraceName("raft-tail-whole")
  record TailWhole(long index) implements RaftTrace, Notable {}

  /// The leader has appended a configuration.
  ///
  /// @param step `joint`, `final` or `policy`
  @TraceName("raft-reconfiguring")
  record Reconfiguring(String step, int voters, int incoming) implements RaftTrace, Notable {}
}
