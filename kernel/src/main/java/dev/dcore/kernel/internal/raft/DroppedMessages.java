package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.monitoring.TraceEvent;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Counts the Raft messages that a replica drops, by reason, and limits how often they are traced.
public final class DroppedMessages {
  /// Why a message is dropped.
  public enum Reason {
    /// Normal for a starting node, which can receive messages before it has joined the cluster.
    NO_MEMBER("its sender is not a member of the cluster", TraceEvent.Level.DETAIL),
    /// Normal for a short time during a membership change.
    STRANGER("its sender is neither a voter nor a learner", TraceEvent.Level.DETAIL),
    OTHER_GROUP("it belongs to another replicated store", TraceEvent.Level.WARNING),
    FUTURE_TERM("its term is implausibly high", TraceEvent.Level.WARNING),
    SECOND_LEADER("another node leads in its term", TraceEvent.Level.WARNING),
    CONTRADICTION("it contradicts this replica's state", TraceEvent.Level.WARNING);

    private final String sentence;
    private final TraceEvent.Level level;

    Reason(String sentence, TraceEvent.Level level) {
      this.sentence = sentence;
      this.level = level;
    }

    // Returns a human-readable explanation of why the message was dropped.
    public String sentence() {
      return sentence;
    }

    TraceEvent.Level level() {
      return level;
    }
  }

  private final Map<Reason, Long> counts = new EnumMap<>(Reason.class);

  /// Counts a dropped message.
  ///
  /// @return an event to trace if the count for this reason is a power of two, otherwise null. This
  ///   keeps repeated drops from flooding the log
  public RaftTrace.@Nullable Dropped count(NodeId from, Reason reason) {
    long count = counts.merge(reason, 1L, Long::sum);
    return Long.bitCount(count) == 1 ? new RaftTrace.Dropped(from, reason, count) : null;
  }
}
