package dev.dcore.kernel.consensus;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.identity.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Linearizable reads without an entry in the log (section 6.4): a leader takes what is committed
/// when the read comes, and makes sure by a round of heartbeats that it still led then. One round
/// serves all reads that came before it began. A follower asks its leader for the index.
final class Reads {
  /// Reads that wait for a round, or for the leader; further ones are refused.
  static final int WAITING_MAX = 10_000;

  /// @param asker the node that gets the index; null for this one
  /// @param ticket of this node, or the number that the asker gave its request
  private record Waiting(@Nullable NodeId asker, Object ticket, long index, long round) {}

  private record Asked(Object ticket, long nanos) {}

  private final Replica replica;
  private final Replication replication;
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private final List<Waiting> early = new ArrayList<>();
  private final Map<Long, Asked> asked = new LinkedHashMap<>();
  private NodeId askedLeader = NodeId.NONE;

  /// Begins at random, because a leader may still answer a question of this node's earlier life.
  /// That index misses what was committed since, and must not pass for the answer to a new read.
  private long lastId;

  Reads(Replica replica, Replication replication, Choices choices) {
    this.replica = replica;
    this.replication = replication;
    this.lastId = choices.choice("read-ids").between(0, RaftMessage.NUMBERS_END / 2);
  }

  void onRead(Object ticket) {
    if (replica.leads()) {
      take(null, ticket);
    } else if (replica.leaderOrNull() == null) {
      fail(ticket, "no leader is known");
    } else {
      ask(ticket);
    }
  }

  void onAskIndex(NodeId from, RaftMessage.AskIndex message) {
    if (replica.leads()) {
      take(from, message.id());
    } else {
      replica.send(from, new RaftMessage.IndexIs(replica.term(), message.id(), 0));
    }
  }

  void onIndexIs(NodeId from, RaftMessage.IndexIs message) {
    Asked answered = from.equals(askedLeader) ? asked.remove(message.id()) : null;
    if (answered == null) {
      return;
    }
    if (message.index() == 0) {
      fail(answered.ticket(), "the node that was asked is not the leader");
    } else {
      replica.add(new RaftEffect.ReadAt(answered.ticket(), message.index()));
    }
  }

  /// An entry of this leader's term is committed, or more of them.
  void onCommit() {
    if (!early.isEmpty() && settled()) {
      List<Waiting> now = List.copyOf(early);
      early.clear();
      now.forEach(each -> take(each.asker(), each.ticket()));
    }
    confirm();
  }

  /// Answers the reads that the last round has confirmed, and begins the next round if reads wait
  /// for it.
  void confirm() {
    long confirmed = replication.confirmedRound();
    while (!waiting.isEmpty() && waiting.getFirst().round() <= confirmed) {
      answer(waiting.removeFirst());
    }
    if (!waiting.isEmpty() && confirmed >= replication.round()) {
      beat();
    }
  }

  /// A round of heartbeats, which serves the reads that wait for the next one.
  void beat() {
    long round = replication.beat();
    long confirmed = replication.confirmedRound();
    if (confirmed >= round) {
      confirm();
    }
  }

  /// This node leads no more.
  void onLeadershipLost() {
    List<Waiting> lost = new ArrayList<>(waiting);
    lost.addAll(early);
    waiting.clear();
    early.clear();
    for (Waiting each : lost) {
      if (each.asker() == null) {
        fail(each.ticket(), "the leadership was lost");
      } else {
        replica.send(
            each.asker(), new RaftMessage.IndexIs(replica.term(), (long) each.ticket(), 0));
      }
    }
  }

  /// Questions to any other leader are not answered any more, or were lost.
  void onLeader(NodeId leader) {
    if (!leader.equals(askedLeader)) {
      failAsked(Long.MAX_VALUE, "the leader changed");
      askedLeader = leader;
    }
  }

  void onDisconnected(NodeId peer) {
    if (peer.equals(askedLeader)) {
      failAsked(Long.MAX_VALUE, "the stream to the leader broke");
    }
  }

  private void take(@Nullable NodeId asker, Object ticket) {
    if (waiting.size() + early.size() >= WAITING_MAX) {
      answer(new Waiting(asker, ticket, 0, 0));
    } else if (!settled()) {
      early.add(new Waiting(asker, ticket, 0, 0));
    } else {
      boolean idle = replication.confirmedRound() >= replication.round();
      waiting.add(new Waiting(asker, ticket, replica.commit(), replication.round() + 1));
      if (idle) {
        beat();
      }
    }
  }

  /// Whether what is committed here is all that is committed.
  private boolean settled() {
    return replica.log.term(replica.commit()) == replica.term();
  }

  private void answer(Waiting done) {
    if (done.asker() != null) {
      replication.tell(done.asker());
      replica.send(
          done.asker(),
          new RaftMessage.IndexIs(replica.term(), (long) done.ticket(), done.index()));
    } else if (done.index() == 0) {
      fail(done.ticket(), "too many reads are waiting");
    } else {
      replica.add(new RaftEffect.ReadAt(done.ticket(), done.index()));
    }
  }

  private void ask(Object ticket) {
    if (asked.size() >= WAITING_MAX) {
      fail(ticket, "too many reads are waiting");
      return;
    }
    askedLeader = replica.leader();
    if (asked.isEmpty()) {
      replica.add(new RaftEffect.SetTimer(RaftTimer.READS, replica.now() + patienceNanos()));
    }
    asked.put(++lastId, new Asked(ticket, replica.now()));
    replica.send(askedLeader, new RaftMessage.AskIndex(replica.term(), lastId));
  }

  /// A read waits for a leader's answer no longer than the election of a new one would take.
  private long patienceNanos() {
    return 2 * replica.config.electionNanos();
  }

  void onTimer() {
    failAsked(replica.now() - patienceNanos(), "the leader does not answer");
    if (!asked.isEmpty()) {
      long oldest = asked.values().iterator().next().nanos();
      replica.add(new RaftEffect.SetTimer(RaftTimer.READS, oldest + patienceNanos()));
    }
  }

  private void failAsked(long before, String reason) {
    while (!asked.isEmpty()) {
      Map.Entry<Long, Asked> oldest = asked.entrySet().iterator().next();
      if (oldest.getValue().nanos() > before) {
        return;
      }
      asked.remove(oldest.getKey());
      fail(oldest.getValue().ticket(), reason);
    }
  }

  private void fail(Object ticket, String reason) {
    replica.add(new RaftEffect.ReadFailed(ticket, reason, replica.leaderOrNull()));
  }
}
