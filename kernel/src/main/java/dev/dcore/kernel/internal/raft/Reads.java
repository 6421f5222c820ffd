package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Linearizable reads by ReadIndex (section 6.4 of Ongaro's dissertation). The leader records its
/// commit index when a read arrives, and then confirms with a round of heartbeats that it is still
/// the leader. One round serves all reads that arrived before it. A follower asks the leader for
/// the index.
///
/// Invariant: a read index is released only after the leader has committed an entry of its own
/// term, and a majority has acknowledged a heartbeat sent after the read arrived. No clock is
/// trusted.
final class Reads {
  /// Maximum number of reads that may be pending; further ones fail.
  static final int WAITING_MAX = 10_000;

  /// A read that is pending on the leader.
  ///
  /// @param follower the follower that forwarded the read, or null for a local read
  /// @param ticket the local caller's correlation id, or the follower's request id
  /// @param index the read index, or 0 if none has been assigned
  /// @param round the heartbeat round that a majority must acknowledge before the read is released
  private record PendingRead(@Nullable NodeId follower, Object ticket, long index, long round) {}

  /// A read that this follower forwarded to the leader, and when.
  private record Forwarded(Object ticket, long nanos) {}

  private final RaftState replica;
  private final Replication replication;

  /// Reads that await their heartbeat round, in round order.
  private final Deque<PendingRead> unconfirmed = new ArrayDeque<>();

  /// Reads that await the leader's first commit in its term.
  private final List<PendingRead> awaitingFirstCommit = new ArrayList<>();

  /// Forwarded reads by request id, oldest first. All were sent to `forwardedTo`.
  private final Map<Long, Forwarded> forwarded = new LinkedHashMap<>();

  private NodeId forwardedTo = NodeId.NONE;

  /// The id of the last forwarded request. Ids start at a random value. Otherwise a delayed reply
  /// from before a restart could match a new request and give it a stale index.
  private long lastId;

  Reads(RaftState replica, Replication replication, Choices choices) {
    this.replica = replica;
    this.replication = replication;
    this.lastId = choices.choice("read-ids").between(0, RaftMessage.NUMBERS_END / 2);
  }

  /// Whether no read awaits confirmation by this node.
  boolean isIdle() {
    return unconfirmed.isEmpty() && awaitingFirstCommit.isEmpty();
  }

  void onRead(Object ticket) {
    if (replica.leads()) {
      enqueue(null, ticket);
    } else if (replica.leaderOrNull() == null) {
      fail(ticket, "no leader is known");
    } else {
      forward(ticket);
    }
  }

  /// Handles a follower's request for a read index. A reply with index 0 means that the request
  /// failed.
  void onAskIndex(NodeId from, RaftMessage.AskIndex message) {
    if (replica.leads()) {
      enqueue(from, message.id());
    } else {
      replica.send(from, new RaftMessage.IndexIs(replica.term(), message.id(), 0));
    }
  }

  void onIndexIs(NodeId from, RaftMessage.IndexIs message) {
    Forwarded answered = from.equals(forwardedTo) ? forwarded.remove(message.id()) : null;
    if (answered == null) {
      return;
    }
    if (message.index() == 0) {
      fail(answered.ticket(), "the node that was asked is not the leader");
    } else {
      replica.emit(new RaftEffect.ReadAt(answered.ticket(), message.index()));
    }
  }

  /// Called when the commit index may have advanced. Resumes the reads that waited for the leader's
  /// first commit in its term.
  void onCommit() {
    if (!awaitingFirstCommit.isEmpty() && hasCommittedInTerm()) {
      List<PendingRead> resumed = List.copyOf(awaitingFirstCommit);
      awaitingFirstCommit.clear();
      resumed.forEach(each -> enqueue(each.follower(), each.ticket()));
    }
    releaseConfirmed();
  }

  /// Releases the confirmed reads, and starts another round if more are waiting.
  void releaseConfirmed() {
    long confirmed = replication.confirmedRound();
    while (!unconfirmed.isEmpty() && unconfirmed.getFirst().round() <= confirmed) {
      release(unconfirmed.removeFirst());
    }
    startRoundIfNeeded();
  }

  /// Starts a heartbeat round for the waiting reads, unless a round for earlier reads is still in
  /// flight. A periodic heartbeat in flight does not postpone the round. On a high-latency link
  /// there is always such a heartbeat, so waiting for it would delay every read.
  private void startRoundIfNeeded() {
    if (!unconfirmed.isEmpty() && unconfirmed.getFirst().round() > replication.round()) {
      replication.heartbeatVoters();
      onRoundStarted();
    }
  }

  /// Called when a heartbeat round has been sent. A sole voter confirms it immediately.
  void onRoundStarted() {
    if (replication.confirmedRound() >= replication.round()) {
      releaseConfirmed();
    }
  }

  void onLeadershipLost() {
    List<PendingRead> aborted = new ArrayList<>(unconfirmed);
    aborted.addAll(awaitingFirstCommit);
    unconfirmed.clear();
    awaitingFirstCommit.clear();
    for (PendingRead each : aborted) {
      if (each.follower() == null) {
        fail(each.ticket(), "the leadership was lost");
      } else {
        replica.send(
            each.follower(), new RaftMessage.IndexIs(replica.term(), (long) each.ticket(), 0));
      }
    }
  }

  /// Fails the forwarded reads if the leader has changed.
  void onLeader(NodeId leader) {
    if (!leader.equals(forwardedTo)) {
      failForwarded(Long.MAX_VALUE, "the leader changed");
      forwardedTo = leader;
    }
  }

  void onDisconnected(NodeId peer) {
    if (peer.equals(forwardedTo)) {
      failForwarded(Long.MAX_VALUE, "the stream to the leader broke");
    }
  }

  private void enqueue(@Nullable NodeId follower, Object ticket) {
    replica.checkLeads();
    if (unconfirmed.size() + awaitingFirstCommit.size() >= WAITING_MAX) {
      release(new PendingRead(follower, ticket, 0, 0));
    } else if (!hasCommittedInTerm()) {
      awaitingFirstCommit.add(new PendingRead(follower, ticket, 0, 0));
    } else {
      unconfirmed.add(new PendingRead(follower, ticket, replica.commit(), replication.round() + 1));
      startRoundIfNeeded();
    }
  }

  /// Whether the leader has committed an entry of its own term. Until then, its commit index may be
  /// behind its predecessor's.
  private boolean hasCommittedInTerm() {
    return replica.log.term(replica.commit()) == replica.term();
  }

  /// Answers a read. An index of 0 rejects it, because too many reads are waiting.
  private void release(PendingRead read) {
    replica.checkLeads();
    Invariant.check(read.index() <= replica.commit(), "a read index must be committed");
    if (read.follower() != null) {
      replication.sendCommit(read.follower());
      replica.send(
          read.follower(),
          new RaftMessage.IndexIs(replica.term(), (long) read.ticket(), read.index()));
    } else if (read.index() == 0) {
      fail(read.ticket(), "too many reads are waiting");
    } else {
      replica.emit(new RaftEffect.ReadAt(read.ticket(), read.index()));
    }
  }

  private void forward(Object ticket) {
    if (forwarded.size() >= WAITING_MAX) {
      fail(ticket, "too many reads are waiting");
      return;
    }
    forwardedTo = replica.leader();
    if (forwarded.isEmpty()) {
      replica.emit(new RaftEffect.SetTimer(RaftTimer.READS, replica.now() + timeoutNanos()));
    }
    forwarded.put(++lastId, new Forwarded(ticket, replica.now()));
    replica.send(forwardedTo, new RaftMessage.AskIndex(replica.term(), lastId));
  }

  /// A forwarded read waits no longer than the longest election timeout.
  private long timeoutNanos() {
    return 2 * replica.config.electionNanos();
  }

  void onTimer() {
    failForwarded(replica.now() - timeoutNanos(), "the leader does not answer");
    if (!forwarded.isEmpty()) {
      long oldest = forwarded.values().iterator().next().nanos();
      replica.emit(new RaftEffect.SetTimer(RaftTimer.READS, oldest + timeoutNanos()));
    }
  }

  private void failForwarded(long cutoffNanos, String reason) {
    while (!forwarded.isEmpty()) {
      Map.Entry<Long, Forwarded> oldest = forwarded.entrySet().iterator().next();
      if (oldest.getValue().nanos() > cutoffNanos) {
        return;
      }
      forwarded.remove(oldest.getKey());
      fail(oldest.getValue().ticket(), reason);
    }
  }

  private void fail(Object ticket, String reason) {
    replica.emit(new RaftEffect.ReadFailed(ticket, reason, replica.leaderOrNull()));
  }
}
