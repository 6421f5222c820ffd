package dev.dcore.kernel.voters;

import dev.dcore.kernel.cluster.marks.Mark;
import dev.dcore.kernel.cluster.topology.Zone;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;

/// What the rules know about one voter or learner.
///
/// @param joinedNanos when this node first saw the member
/// @param leftNanos when this node saw it leave, or `Long.MAX_VALUE`
public record Replica(
    NodeId id,
    State state,
    Mark mark,
    MemberKind kind,
    Metadata tags,
    long joinedNanos,
    long leftNanos) {
  public enum State {
    /// A voter that runs.
    PRESENT,
    /// A voter that has begun its graceful stop.
    STOPPING,
    /// A voter that still runs, and has asked to leave.
    RESIGNING,
    /// A voter that has stopped gracefully.
    LEFT,
    /// A voter that has crashed, or cannot be reached.
    ABSENT,
    /// A voter that has been gone for five minutes, or is written off.
    OVERDUE,

    /// A learner that lacks a state machine or a command version of the voters.
    UNABLE,
    /// A learner that is catching up.
    LAGGING,
    /// A learner that has caught up, but is being drained.
    DRAINED,
    /// A learner that has caught up.
    READY,
    /// A learner that has kept up for 30 seconds.
    STEADY
  }

  boolean votes() {
    return state.compareTo(State.OVERDUE) <= 0;
  }

  /// Whether it is a voter that takes part in a commit now.
  public boolean runs() {
    return state.compareTo(State.RESIGNING) <= 0;
  }

  boolean isLeaving() {
    return state == State.RESIGNING || state == State.LEFT;
  }

  /// Whether it is a voter that is leaving, or became overdue after it had left.
  boolean departs() {
    return isLeaving() || (state == State.OVERDUE && leftNanos != Long.MAX_VALUE);
  }

  /// Whether it is a voter that nobody waits for.
  boolean isGivenUp() {
    return state == State.OVERDUE || (votes() && mark == Mark.TEMPORARY);
  }

  boolean isLasting() {
    return mark == Mark.LASTING;
  }

  /// Whether it could be this voter's replacement, as opposed to a client of the store.
  boolean resembles(Replica voter) {
    return isLasting() || (!voter.isLasting() && kind.maySucceed(voter.kind));
  }

  String zone() {
    return Zone.of(tags);
  }

  Replica in(State next) {
    return new Replica(id, next, mark, kind, tags, joinedNanos, leftNanos);
  }
}
