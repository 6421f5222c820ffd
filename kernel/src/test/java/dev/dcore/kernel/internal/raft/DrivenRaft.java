package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Abilities;
import java.util.ArrayList;
import java.util.List;

/// A Raft node, one of three voters, that a test drives with hand-written inputs.
final class DrivenRaft {
  static final NodeId SELF = new NodeId(1, 1);
  static final NodeId OTHER = new NodeId(1, 2);
  static final NodeId THIRD = new NodeId(1, 3);
  static final Configuration VOTERS = Configuration.of(List.of(SELF, OTHER, THIRD));
  static final long TERM = 4;

  final List<RaftEffect> effects = new ArrayList<>();
  final Raft raft;
  long nowNanos;

  DrivenRaft() {
    this(RaftConfig.DEFAULT, Choices.seeded(1, "n1"));
  }

  DrivenRaft(Abilities abilities) {
    raft =
        new Raft(SELF, abilities, RaftConfig.DEFAULT, Choices.seeded(1, "n1"), _ -> Metadata.EMPTY);
  }

  DrivenRaft(RaftConfig config, Choices choices) {
    raft = new Raft(SELF, Abilities.UNKNOWN, config, choices, _ -> Metadata.EMPTY);
  }

  static Entry entry(long index, long term) {
    return new Entry(index, term, Entry.Kind.NOOP, new byte[0]);
  }

  /// Starts with these durable entries, none of them applied.
  DrivenRaft start(long term, Entry... entries) {
    Ballot ballot = new Ballot(term, NodeId.NONE);
    step(new RaftInput.Start(ballot, new Boundary(0, 0, VOTERS), List.of(entries), 0, false, null));
    return this;
  }

  /// Starts as a follower of [#OTHER] in [#TERM].
  DrivenRaft follow(Entry... entries) {
    start(TERM, entries);
    receive(OTHER, new RaftMessage.Heartbeat(TERM, 0, 1));
    return this;
  }

  /// Starts, wins the election in [#TERM], and commits its first entry with an ack from [#OTHER].
  DrivenRaft lead() {
    start(TERM - 1);
    step(new RaftInput.TimerFired(RaftTimer.ELECTION));
    receive(OTHER, new RaftMessage.PreVoted(TERM, true));
    step(new RaftInput.BallotSaved(new Ballot(TERM, SELF)));
    receive(OTHER, new RaftMessage.Voted(TERM, true));
    step(new RaftInput.LogDurable(1, TERM));
    receive(OTHER, new RaftMessage.Appended(TERM, 1));
    return this;
  }

  /// Runs one step and replaces the contents of [#effects] with its effects.
  void step(RaftInput input) {
    effects.clear();
    raft.step(nowNanos, input, effects::add);
  }

  void receive(NodeId from, RaftMessage message) {
    step(new RaftInput.Received(from, message));
  }

  /// Returns the last step's effects of the given type.
  <E> List<E> effects(Class<E> type) {
    return effects.stream().filter(type::isInstance).map(type::cast).toList();
  }

  /// Returns the messages that the last step sent to `node`.
  List<RaftMessage> sentTo(NodeId node) {
    return effects(RaftEffect.Send.class).stream()
        .filter(send -> send.to().equals(node))
        .map(RaftEffect.Send::message)
        .toList();
  }
}
