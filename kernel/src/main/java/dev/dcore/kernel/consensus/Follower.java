package dev.dcore.kernel.consensus;

import dev.dcore.kernel.base.Invariant;
import dev.dcore.kernel.identity.NodeId;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Handling of a leader's entries by a follower (section 3.5), and of the leader's state when the
/// log has them no more (section 5).
///
/// A state comes part by part, each asked for by the last key that this node has, so that a broken
/// stream or a restarted leader of the same state costs one part.
final class Follower {
  /// Election timeouts for which it takes no other state after one that it had no room for. They
  /// double each time: room may come at once, and the voters may need this node to agree on
  /// anything; but a state costs its sender much.
  private static final int REFUSAL_MIN = 4;

  private static final int REFUSAL_MAX = 40;

  private final Replica replica;
  private final LogLossRecovery lossRecovery;

  /// The state that is being gathered.
  private @Nullable Boundary offered;

  private byte[] after = {};
  private boolean began;

  /// Whether a whole state is being put in place of this node's: its log takes nothing meanwhile.
  private boolean installing;

  private long askedNanos;
  private long refusedUntilNanos = Long.MIN_VALUE;
  private int refusal = REFUSAL_MIN;

  Follower(Replica replica, LogLossRecovery lossRecovery) {
    this.replica = replica;
    this.lossRecovery = lossRecovery;
  }

  /// Whether the sender leads in this node's term, or a later one.
  private boolean follows(NodeId from, long term) {
    if (term < replica.term()) {
      return false;
    }
    Invariant.check(
        !replica.leads() || term > replica.term(), "a term has one leader, and this node is it");
    replica.follow(term, from);
    replica.heardLeader();
    lossRecovery.onLeader(from);
    return true;
  }

  void onHeartbeat(NodeId from, RaftMessage.Heartbeat message) {
    boolean follows = follows(from, message.term());
    replica.send(
        from,
        new RaftMessage.HeartbeatAnswered(
            replica.term(), follows ? message.round() : 0, replica.abilities));
    // The leader may have heard how far this log went before it was cut.
    if (follows && !installing && lossRecovery.whole()) {
      replica.commitTo(Math.min(message.commit(), replica.log.lastIndex()));
    }
  }

  void onAppend(NodeId from, RaftMessage.Append message) {
    if (!follows(from, message.term())) {
      refuse(from, message);
      return;
    }
    if (installing || replica.ballot().lost()) {
      return;
    }
    long previous = message.previousIndex();
    if (!has(previous, message.previousTerm())) {
      refuse(from, message);
      return;
    }
    message.entries().forEach(this::take);
    long match = previous + message.entries().size();
    if (offered != null && has(offered.index(), offered.term())) {
      abandon();
    }
    replica.commitTo(Math.min(message.commit(), match));
    replica.send(from, new RaftMessage.Appended(replica.term(), match));
  }

  private void refuse(NodeId from, RaftMessage.Append message) {
    long hint = replica.log.lastAtMost(message.previousIndex(), message.previousTerm());
    replica.send(
        from,
        new RaftMessage.Refused(
            replica.term(), message.previousIndex(), hint, replica.log.term(hint)));
  }

  /// Whether the log holds that entry, and so all before it. Committed entries are the same in
  /// every log, and an entry with the same index and term is the same entry.
  private boolean has(long index, long term) {
    return index <= replica.commit() || replica.log.term(index) == term;
  }

  /// An entry that conflicts is removed, with all after it.
  private void take(Entry entry) {
    long index = entry.index();
    if (has(index, entry.term())) {
      return;
    }
    if (index <= replica.log.lastIndex()) {
      replica.truncateFrom(index);
    }
    replica.append(entry);
  }

  void onOffer(NodeId from, RaftMessage.Offer message) {
    long index = message.index();
    if (!follows(from, message.term())
        || installing
        || replica.ballot().lost()
        || replica.now() < refusedUntilNanos) {
      return;
    }
    if (has(index, message.indexTerm())) {
      abandon();
      replica.commitTo(index);
      replica.send(from, new RaftMessage.Appended(replica.term(), index));
      return;
    }
    Boundary boundary = new Boundary(index, message.indexTerm(), message.configuration());
    long now = replica.now();
    if (!boundary.equals(offered)) {
      abandon();
      offered = boundary;
      after = new byte[0];
    } else if (now - askedNanos < 2 * replica.config.heartbeatNanos()) {
      return;
    }
    ask(from);
  }

  void onChunk(NodeId from, RaftMessage.Chunk chunk) {
    Boundary boundary = offered;
    if (!follows(from, chunk.term())
        || boundary == null
        || installing
        || chunk.index() != boundary.index()
        || !Arrays.equals(chunk.after(), after)) {
      return;
    }
    if (has(boundary.index(), boundary.term())) {
      // The log brought it meanwhile, and more, which must not be lost with a state of its middle.
      abandon();
      return;
    }
    replica.add(new RaftEffect.Stage(chunk.content(), !began));
    began = true;
    after = chunk.last();
    if (chunk.done()) {
      installing = true;
      replica.add(new RaftEffect.Install(boundary));
    } else {
      ask(from);
    }
  }

  /// The state is more than this node takes. The next one may be smaller.
  void onNotStaged() {
    installing = false;
    offered = null;
    began = false;
    refusedUntilNanos = replica.now() + refusal * replica.config.electionNanos();
    refusal = Math.min(2 * refusal, REFUSAL_MAX);
  }

  private void abandon() {
    if (began) {
      replica.add(new RaftEffect.Unstage());
    }
    offered = null;
    began = false;
  }

  void onInstalled(Boundary boundary) {
    installing = false;
    offered = null;
    began = false;
    refusal = REFUSAL_MIN;
    replica.installed(boundary);
    NodeId leader = replica.leaderOrNull();
    if (leader != null && !replica.leads()) {
      replica.send(leader, new RaftMessage.Appended(replica.term(), boundary.index()));
    }
  }

  private void ask(NodeId from) {
    Boundary boundary = offered;
    if (boundary != null) {
      askedNanos = replica.now();
      replica.send(from, new RaftMessage.AskChunk(replica.term(), boundary.index(), after));
    }
  }
}
