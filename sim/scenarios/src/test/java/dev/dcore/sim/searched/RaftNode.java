package dev.dcore.sim.searched;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.internal.base.ChoiceLog;
import dev.dcore.kernel.internal.raft.Ballot;
import dev.dcore.kernel.internal.raft.Boundary;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.raft.Durability;
import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.raft.Raft;
import dev.dcore.kernel.internal.raft.RaftConfig;
import dev.dcore.kernel.internal.raft.RaftEffect;
import dev.dcore.kernel.internal.raft.RaftInput;
import dev.dcore.kernel.internal.raft.RaftTimer;
import java.util.ArrayList;
import java.util.List;

/// Runs the production [Raft] with an in-memory log, a frozen clock and scripted timers.
final class RaftNode {
  enum Cue {
    TIMEOUT,
    HEARTBEAT,
    WRITE,
    READ,
    /// Makes this node the only voter.
    VOTE_ALONE,
    /// Removes this node from the voters.
    RESIGN,
    TRANSFER
  }

  /// Sends one entry per message, so that a follower can end up with any prefix of the log.
  private static final RaftConfig CONFIG = new RaftConfig(4, 1, 1, 16, 1 << 10, 1 << 20, 1 << 20);

  final NodeId id;
  final Raft raft;
  final List<Entry> log = new ArrayList<>();

  /// The terms in which this process was the leader.
  final List<Long> led = new ArrayList<>();

  Ballot ballot;
  Ballot savedBallot;
  List<Entry> savedLog;
  long commit;

  /// Whether any read was answered, and whether any read missed an entry committed before it began.
  boolean hasRead;

  boolean hasReadStale;

  private final List<NodeId> voters;
  private final List<RaftEffect.Send> unsent = new ArrayList<>();

  RaftNode(
      NodeIdentity self,
      List<NodeId> voters,
      boolean preVote,
      Ballot ballot,
      List<Entry> log,
      boolean damaged) {
    this.id = self.id();
    this.voters = voters;
    this.ballot = ballot;
    this.savedBallot = ballot;
    this.savedLog = log;
    this.log.addAll(log);
    Choices choices = Choices.recorded(self.boot(), "raft", rarePaths(preVote), true);
    raft = new Raft(id, Abilities.UNKNOWN, CONFIG, choices, _ -> Metadata.EMPTY);
    Boundary empty = new Boundary(0, 0, Configuration.of(voters));
    step(new RaftInput.Start(ballot, empty, log, 0, damaged, null));
  }

  /// Disables leader stickiness: followers act as if their election timeout had always just
  /// expired.
  private static ChoiceLog rarePaths(boolean preVote) {
    return label -> {
      if (!label.contains("buggify")) {
        return ChoiceLog.NONE.track(label);
      }
      boolean taken =
          label.endsWith("leader-not-heard")
              || (!preVote && label.endsWith("no-question-before-election"));
      return (_, _, _) -> taken ? 1 : 0;
    };
  }

  void perform(Cue cue) {
    step(
        switch (cue) {
          case TIMEOUT -> new RaftInput.TimerFired(RaftTimer.ELECTION);
          case HEARTBEAT -> new RaftInput.TimerFired(RaftTimer.HEARTBEAT);
          case WRITE -> new RaftInput.Propose(List.of(new RaftInput.Proposal(cue, new byte[0])));
          case READ -> new RaftInput.Read(commit);
          case VOTE_ALONE -> new RaftInput.Reconfigure(cue, List.of(id), 0);
          case RESIGN ->
              new RaftInput.Reconfigure(
                  cue, voters.stream().filter(v -> !v.equals(id)).toList(), 0);
          case TRANSFER -> new RaftInput.Transfer(NodeId.NONE);
        });
  }

  /// A read's ticket is an index that was committed before the read began.
  void step(RaftInput input) {
    raft.step(0, input, this::carryOut);
    if (raft.leads() && !led.contains(raft.term())) {
      led.add(raft.term());
    }
  }

  private void carryOut(RaftEffect effect) {
    if (effect instanceof RaftEffect.Send send) {
      unsent.add(send);
    } else if (effect instanceof RaftEffect.SaveBallot(Ballot next)) {
      ballot = next;
    } else if (effect instanceof RaftEffect.Append(Entry entry)) {
      log.add(entry);
    } else if (effect instanceof RaftEffect.TruncateFrom(long index)) {
      log.subList((int) index - 1, log.size()).clear();
    } else if (effect instanceof RaftEffect.Committed(long through)) {
      commit = through;
    } else if (effect instanceof RaftEffect.ReadAt(Long committedBefore, long index)) {
      hasRead = true;
      hasReadStale |= index < committedBefore;
    }
  }

  void onSaved(Ballot saved) {
    savedBallot = saved;
    step(new RaftInput.BallotSaved(saved));
  }

  void onSaved(List<Entry> saved) {
    savedLog = saved;
    if (!saved.isEmpty()) {
      step(new RaftInput.LogDurable(saved.getLast().index(), saved.getLast().term()));
    }
  }

  boolean isBallotSaved() {
    return ballot.equals(savedBallot);
  }

  boolean isLogSaved() {
    return log.size() == savedLog.size() && lastTerm(log) == lastTerm(savedLog);
  }

  static long lastTerm(List<Entry> log) {
    return log.isEmpty() ? 0 : log.getLast().term();
  }

  /// Simulates a disk with zero latency.
  void saveAtOnce() {
    while (!isBallotSaved() || !isLogSaved()) {
      if (isBallotSaved()) {
        onSaved(List.copyOf(log));
      } else {
        onSaved(ballot);
      }
    }
  }

  /// Removes and returns the messages that do not depend on unsaved state.
  List<RaftEffect.Send> takeSendable() {
    List<RaftEffect.Send> sendable = unsent.stream().filter(this::isSendable).toList();
    unsent.removeIf(this::isSendable);
    return sendable;
  }

  private boolean isSendable(RaftEffect.Send send) {
    Durability rests = send.message().requiredDurability();
    return rests == Durability.NOTHING
        || (isBallotSaved() && (rests == Durability.BALLOT || isLogSaved()));
  }
}
