package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.base.Protocol;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One node of a Raft group, as a step function: it takes a [RaftInput] and emits [RaftEffect]s,
/// and does no I/O itself. This class only dispatches; the parts share their state in [RaftState].
/// Confined to its node's loop.
///
/// ```text
///   election timer, votes ------> Election
///   appends, snapshot chunks ---> Follower
///   proposals, acknowledgements > Replication, SnapshotSender    (leader only)
///   voter and leader changes ---> Reconfiguration, Transfer      (leader only)
///   reads ----------------------> Reads
///                                    |
///                                    v
///                                 RaftState (term, vote, log, commit index)
///                                    |
///                                    v
///                                 SaveBallot, Append, Send, Committed, ...
/// ```
///
/// Invariant: all nodes report the same entry as committed at each index (State Machine Safety).
public final class Raft implements Protocol<RaftInput, RaftEffect> {
  /// Applied entries are cached in memory for followers that lag. While no follower lags, the
  /// cache's size limit is divided by this number.
  private static final int CACHE_DIVISOR_WITHOUT_LAG = 16;

  private final RaftState replica;
  private final LogLossRecovery lossRecovery;
  private final Election election;
  private final Follower follower;
  private final SnapshotSender snapshotSender;
  private final Replication replication;
  private final Reads reads;
  private final Reconfiguration reconfiguration;
  private final Transfer transfer;
  private final MessageFilter filter;

  /// Whether the heartbeat timer is set.
  private boolean heartbeatArmed;

  /// @param tagsOf returns a node's current tags; called only if there is a quorum policy
  public Raft(
      NodeId self,
      Abilities abilities,
      RaftConfig config,
      Choices choices,
      Function<NodeId, Metadata> tagsOf) {
    replica = new RaftState(self, abilities, config, choices);
    lossRecovery = new LogLossRecovery(replica, choices);
    election = new Election(replica, lossRecovery, choices, this::onElected);
    follower = new Follower(replica, lossRecovery);
    snapshotSender = new SnapshotSender(replica);
    replication = new Replication(replica, snapshotSender, choices, tagsOf, this::onCommit);
    reads = new Reads(replica, replication, choices);
    reconfiguration = new Reconfiguration(replica, replication);
    transfer = new Transfer(replica, replication);
    filter = new MessageFilter(replica, replication);
    replica.onLeadershipLost(this::onLeadershipLost);
  }

  @Override
  public void step(long nowNanos, RaftInput input, Effects<RaftEffect> effects) {
    replica.beginStep(nowNanos, effects);
    try {
      dispatch(input);
      if (replica.leads() && !heartbeatArmed && !replication.isAlone()) {
        armHeartbeat();
      }
      reads.onLeader(replica.leads() ? NodeId.NONE : replica.leader());
      checkInvariants();
    } finally {
      replica.endStep();
    }
  }

  /// Checks what must hold after every step, whichever input it handled.
  private void checkInvariants() {
    replica.checkInvariants();
    follower.checkInvariants();
    if (!replica.leads()) {
      Invariant.check(replication.isAlone(), "only the leader tracks peers");
      Invariant.check(reads.isIdle(), "only the leader confirms reads");
      Invariant.check(!transfer.inProgress(), "only the leader transfers leadership");
      Invariant.check(!reconfiguration.inProgress(), "only the leader changes the voters");
    }
  }

  /// Restores the commit index that the node knew before it restarted.
  public void recall(long nowNanos, long committed, Effects<RaftEffect> effects) {
    replica.beginStep(nowNanos, effects);
    try {
      replica.commitTo(Math.min(committed, lastIndex()));
    } finally {
      replica.endStep();
    }
  }

  private void dispatch(RaftInput input) {
    switch (input) {
      case RaftInput.Start start -> {
        replica.start(start);
        // `cut` tells whether acknowledged entries may be missing from the end of the log.
        // `setAside` is a damaged log that may still contain them.
        lossRecovery.start(start.cut(), start.setAside());
        replica.salvage(start.setAside());
        if (replica.votesAlone()) {
          election.onTimer();
        } else {
          replica.resetElectionTimer();
        }
      }
      case RaftInput.Received(NodeId from, RaftMessage message) -> onMessage(from, message);
      case RaftInput.TimerFired(RaftTimer timer) -> onTimer(timer);
      case RaftInput.BallotSaved(Ballot ballot) -> election.onBallotSaved(ballot);
      case RaftInput.LogDurable(long index, long term) -> {
        replica.onDurable(index, term);
        lossRecovery.finishIfRecovered();
        if (replica.leads()) {
          replication.maybeCommit();
        }
      }
      case RaftInput.Propose(var proposals) -> {
        Refusal refusal = Refusal.NONE;
        for (RaftInput.Proposal each : proposals) {
          refusal = refusal.isEmpty() ? refusalOf(each) : refusal;
          onProposal(each, refusal);
        }
        if (replica.leads()) {
          replication.replicate();
        }
      }
      case RaftInput.Read(Object ticket) -> reads.onRead(ticket);
      case RaftInput.Reconfigure reconfigure -> reconfiguration.onReconfigure(reconfigure);
      case RaftInput.SetPolicy policy -> reconfiguration.onSetPolicy(policy);
      case RaftInput.Transfer(NodeId to) -> transfer.begin(to);
      case RaftInput.Disconnected(NodeId peer) -> {
        replication.onDisconnected(peer);
        reads.onDisconnected(peer);
      }
      case RaftInput.Gone(NodeId peer) -> election.onGone(peer);
      case RaftInput.Exited(NodeId leader) -> election.onExited(leader);
      case RaftInput.Compact(long through) -> replica.log.compactThrough(through);
      case RaftInput.LogRead read -> replication.onLogRead(read);
      case RaftInput.SnapshotTaken(long index) -> snapshotSender.onTaken(index);
      case RaftInput.ChunkRead(NodeId to, RaftMessage.Chunk chunk) ->
          replication.onChunkRead(to, chunk);
      case RaftInput.NotStaged _ -> follower.onNotStaged();
      case RaftInput.Stop _ -> {
        transfer.resign();
        replica.becomeFollower(replica.term(), NodeId.NONE);
      }
      case RaftInput.Installed(Boundary boundary) -> {
        follower.onInstalled(boundary);
        lossRecovery.finishIfRecovered();
      }
    }
  }

  private void onMessage(NodeId from, RaftMessage message) {
    if (!filter.admits(from, message)) {
      if (message instanceof RaftMessage.AskTail) {
        // The sender may be a voter that does not know that it was removed. Replicate to it as a
        // learner, so that it receives the new configuration.
        onLearn(from, from);
      }
      return;
    }
    switch (message) {
      case RaftMessage.PreVote preVote -> {
        // Make sure that the sender receives the log. A removed voter would campaign forever unless
        // it sees the entry that removed it.
        onLearn(from, from);
        election.onPreVote(from, preVote);
      }
      case RaftMessage.PreVoted preVoted -> election.onPreVoted(from, preVoted);
      case RaftMessage.RequestVote request -> election.onRequestVote(from, request);
      case RaftMessage.Voted voted -> election.onVoted(from, voted);
      case RaftMessage.Append append -> follower.onAppend(from, append);
      case RaftMessage.Heartbeat heartbeat -> follower.onHeartbeat(from, heartbeat);
      case RaftMessage.TimeoutNow timeout -> election.onTimeoutNow(from, timeout);
      case RaftMessage.AskIndex ask -> reads.onAskIndex(from, ask);
      case RaftMessage.IndexIs index -> reads.onIndexIs(from, index);
      case RaftMessage.Learn(long _, NodeId learner) -> onLearn(from, learner);
      case RaftMessage.AskTail ask -> onAskTail(from, ask);
      case RaftMessage.TailIs reply -> lossRecovery.onTailIs(from, reply);
      case RaftMessage.Offer offer -> follower.onOffer(from, offer);
      case RaftMessage.Chunk chunk -> follower.onChunk(from, chunk);
      case RaftMessage.AskChunk ask -> {
        if (isLeaderFor(ask)) {
          snapshotSender.onAskChunk(from, ask);
        }
      }
      case RaftMessage.Appended appended -> {
        if (isLeaderFor(appended)) {
          replication.onAppended(from, appended);
          reconfiguration.onAppended(from);
          transfer.sendTimeoutNowIfCaughtUp();
        }
      }
      case RaftMessage.Refused refused -> {
        if (isLeaderFor(refused)) {
          replication.onRefused(from, refused);
        }
      }
      case RaftMessage.HeartbeatAnswered answered -> {
        if (isLeaderFor(answered)) {
          replication.onHeartbeatAnswered(from, answered);
          reads.releaseConfirmed();
        }
      }
    }
  }

  /// Starts replicating to a learner, or forwards its request to the leader. The learner's
  /// configuration may be stale, so it cannot always reach the leader directly.
  private void onLearn(NodeId from, NodeId learner) {
    if (replica.leads()) {
      replication.track(learner);
    } else if (from.equals(learner) && replica.inLeaderLease()) {
      replica.send(replica.leader(), new RaftMessage.Learn(replica.term(), learner));
    }
  }

  /// Handles a query for the end of the leader's log, from a node that may have lost entries.
  private void onAskTail(NodeId from, RaftMessage.AskTail ask) {
    if (ask.term() > replica.term() && replica.leads()) {
      replica.becomeFollower(ask.term(), NodeId.NONE);
    }
    if (replica.leads()) {
      replication.onAskTail(from, ask);
    } else {
      onLearn(from, from);
      lossRecovery.onAskTail(from, ask);
    }
  }

  /// Whether this node is the leader of the reply's term. Steps down if that term is newer.
  private boolean isLeaderFor(RaftMessage answer) {
    if (answer.term() > replica.term()) {
      replica.becomeFollower(answer.term(), NodeId.NONE);
    }
    return replica.leads() && answer.term() == replica.term();
  }

  private void onTimer(RaftTimer timer) {
    switch (timer) {
      case ELECTION -> election.onTimer();
      // The leader's process has exited, and it is this node's turn to campaign.
      case TURN -> election.onTurn();
      case HEARTBEAT -> {
        heartbeatArmed = false;
        if (replica.leads()) {
          transfer.tick();
          reconfiguration.maybeEnterJoint();
          replication.tick();
        }
        if (replica.leads()) {
          replication.heartbeatPeriodically();
          reads.onRoundStarted();
        }
      }
      // Send the commit index to followers if no append has carried it.
      case NOTICE -> replication.onNoticeTimer();
      case READS -> reads.onTimer();
      case TAIL -> lossRecovery.onTimer();
    }
  }

  private void onElected() {
    replication.onElected();
    replication.maybeCommit();
  }

  /// Sets the heartbeat timer. A leader without peers never sets it.
  private void armHeartbeat() {
    heartbeatArmed = true;
    replica.emit(
        new RaftEffect.SetTimer(
            RaftTimer.HEARTBEAT, replica.now() + replica.config.heartbeatNanos()));
  }

  private void onLeadershipLost() {
    transfer.abort();
    reads.onLeadershipLost();
    reconfiguration.onLeadershipLost();
    replication.onSteppedDown();
    heartbeatArmed = false;
    replica.emit(new RaftEffect.CancelTimer(RaftTimer.HEARTBEAT));
    replica.resetElectionTimer();
  }

  private void onCommit() {
    reads.onCommit();
    reconfiguration.onCommit();
  }

  private Refusal refusalOf(RaftInput.Proposal proposal) {
    if (!replica.leads()) {
      return new Refusal(ErrorCode.UNAVAILABLE, "this node is not the leader");
    }
    if (transfer.inProgress()) {
      return new Refusal(ErrorCode.UNAVAILABLE, "the leadership is being transferred");
    }
    return replication.hasRoom(proposal.command().length)
        ? Refusal.NONE
        : new Refusal(
            ErrorCode.OVERLOADED, "too many entries are waiting to be written or applied");
  }

  private void onProposal(RaftInput.Proposal proposal, Refusal refusal) {
    if (!refusal.isEmpty()) {
      replica.emit(
          new RaftEffect.NotAccepted(
              proposal.ticket(), refusal.sentence(), replica.leaderOrNull()));
      return;
    }
    Entry entry = replication.append(Entry.Kind.COMMAND, proposal.command());
    replica.emit(new RaftEffect.Accepted(proposal.ticket(), entry.index(), entry.term()));
  }

  /// Returns the index up to which the log on disk may be compacted, and informs the snapshot
  /// sender of that compaction. Entries that a lagging follower still needs are retained for a
  /// while.
  ///
  /// @param through the last index that every checkpoint (snapshot on disk) includes
  public long compactable(long through) {
    long appliedAndDurable = Math.min(replica.log.applied(), replica.durable());
    long dropped = replication.compactableThrough(Math.min(through, appliedAndDurable));
    snapshotSender.onCompacted(dropped);
    return dropped;
  }

  /// Records that the state machine has applied all entries up to this index.
  ///
  /// @return the index up to which the log in memory should be compacted to stay within its limit;
  ///   entries that are not yet durable are never included
  public long carriedOut(long through) {
    RaftLog log = replica.log;
    Invariant.check(through <= replica.commit(), "an uncommitted entry was applied");
    Invariant.check(through >= log.applied(), "the applied index must not decrease");
    log.appliedTo(through);
    long cacheBytesMax = replica.config.keptBytesMax();
    // Cached entries burden the garbage collector, and only a lagging follower needs many.
    long bytesMax =
        replication.hasSent(through) ? cacheBytesMax / CACHE_DIVISOR_WITHOUT_LAG : cacheBytesMax;
    return log.appliedBytes() <= bytesMax
        ? log.boundary()
        : Math.max(log.boundary(), Math.min(log.boundaryKeeping(bytesMax / 2), replica.durable()));
  }

  public long lastIndex() {
    return replica.log.lastIndex();
  }

  /// Returns the memory, in bytes, used by the entries that the state machine has not applied yet.
  public long waitingBytes() {
    return replica.log.waitingBytes();
  }

  /// Returns an entry after the [#boundary]. It is committed only if [RaftEffect.Committed] has
  /// announced it.
  public Entry entry(long index) {
    return replica.log.get(index);
  }

  public boolean leads() {
    return replica.leads();
  }

  /// Returns the last index that is durable on this node.
  public long durable() {
    return replica.durable();
  }

  /// Returns the index up to which no election can undo this leader's log, or 0 on other nodes. A
  /// [QuorumPolicy] can hold the commit index below it.
  public long majorityIndex() {
    return replica.leads() ? replication.majorityIndex() : 0;
  }

  /// Returns a phrase that explains why this leader cannot commit, or an empty string if there is
  /// no such obstacle. A leader is blocked if its [QuorumPolicy] requires certain voters, and they
  /// have been unreachable for several seconds.
  public String obstacle() {
    return replica.leads() ? replication.checkPolicy(replica.log.configuration()).sentence() : "";
  }

  /// Returns a phrase that explains why this leader cannot serve linearizable reads, or an empty
  /// string if it can. A new leader must first commit the commands from earlier terms, and an unmet
  /// [QuorumPolicy] can prevent that.
  public String readObstacle() {
    return replica.leads() && replication.policyBlocksInherited() ? obstacle() : "";
  }

  /// Makes the leader require every new voter to support the features that the replicated state has
  /// used.
  ///
  /// @param inUse supplies those features. It is called only while this node is the leader
  public void requireFeatures(Supplier<List<String>> inUse) {
    replica.featuresInUse(inUse);
  }

  /// Supplies the voters that were saved outside the log, in case the log has lost them. Call it
  /// before [RaftInput.Start].
  ///
  /// @param voters empty if none were saved
  public void recallVoters(List<NodeId> voters) {
    lossRecovery.recallVoters(voters);
  }

  /// Returns the snapshot bytes sent so far to each node that is receiving a snapshot.
  public Map<NodeId, Long> transfers() {
    return replication.transfers();
  }

  /// Returns whether this node's log is intact. It is not while the node is recovering lost
  /// entries; see [LogLossRecovery].
  public boolean whole() {
    return lossRecovery.isRecovered();
  }

  /// Returns the command version and the features that all voters support, and the smallest
  /// capacity of any replica. A non-leader knows only its own abilities.
  public Abilities abilitiesOfAll() {
    return replica.leads() ? replication.abilitiesOfAll() : replica.abilities;
  }

  /// Returns the newest command version that all voters support, apart from silent ones, or 0 if
  /// unknown.
  public int versionOfKnownVoters() {
    return replica.leads() ? replication.versionOfKnownVoters() : 0;
  }

  /// Returns the newest command version that all voters and learners support, or 0 if unknown.
  public int versionOfAllReplicas() {
    return replica.leads() ? replication.versionOfAllReplicas() : 0;
  }

  /// Whether this is a new leader that is still waiting for a majority to report its features.
  public boolean asksForFeatures() {
    return replica.leads()
        && !replica.abilities.features().isEmpty()
        && replication.confirmedRound() == 0;
  }

  /// Whether this is a new leader that is still waiting for a voter to report its version.
  public boolean awaitsVersions() {
    return replica.leads() && replication.awaitsVersions();
  }

  public long term() {
    return replica.term();
  }

  /// Returns why leadership cannot be transferred to the given node, or an empty string if it can.
  public String transferRefusal(NodeId to) {
    return transfer.refusal(to).sentence();
  }

  /// Returns the latest configuration in the log, committed or not.
  public Configuration configuration() {
    return replica.log.configuration();
  }

  /// Whether the latest configuration is committed, and not joint.
  public boolean isSettled() {
    return !configuration().joint() && replica.log.configurationIndex() <= replica.commit();
  }

  /// The leader, or null when none is known.
  public @Nullable NodeId leader() {
    return replica.leaderOrNull();
  }

  /// Whether this node is the only voter.
  public boolean votesAlone() {
    return replica.votesAlone() && !lossRecovery.knowsOtherVoters();
  }

  /// Returns the last index that has been compacted out of the log in memory.
  public long boundary() {
    return replica.log.boundary();
  }

  public RaftStatus status() {
    return new RaftStatus(
        replica.role(),
        replica.term(),
        replica.leaderOrNull(),
        replica.log.lastIndex(),
        replica.durable(),
        replica.commit(),
        replica.log.boundary(),
        replica.backlogBytes(),
        replica.log.configuration(),
        replica.leads() ? replication.followers() : List.of());
  }
}
