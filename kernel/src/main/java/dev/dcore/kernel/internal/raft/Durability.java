package dev.dcore.kernel.internal.raft;

/// Says which Raft state must be on this node's disk before a message may be sent. The message is
/// held back until all earlier writes to that state are durable.
public enum Durability {
  /// The message can be sent at once, because it does not depend on state that a power loss could
  /// erase.
  NOTHING,
  /// The term and the vote.
  BALLOT,
  /// The term, the vote, and the log.
  LOG
}
