package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.base.BuggifyPoint;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The state that all parts of [Raft] share: term, vote, role, log and commit index (figure 3.1 of
/// Ongaro's dissertation). Changes go through this class, which checks them and emits the effects
/// that persist them.
///
/// The *ballot* is the term and the vote. It is *lost* if its copy on disk was damaged or missing,
/// so that the node does not know how it voted; see [LogLossRecovery].
///
/// Invariants: the term and the commit index never decrease, a node votes at most once per term,
/// committed entries are never truncated, and a leader only appends. A violation stops the node.
final class RaftState {
  private static final Effects<RaftEffect> OUTSIDE_STEP =
      _ -> Invariant.check(false, "an effect was emitted outside a step");

  /// To provoke early elections, fault injection sometimes divides the minimum election timeout by
  /// this factor.
  private static final int EARLY_ELECTION_DIVISOR = 10;

  final NodeId self;
  final Abilities abilities;
  final RaftConfig config;
  final RaftLog log = new RaftLog();
  private final BuggifyPoint ignoreLease;
  private final Choice timeoutJitter;
  private final BuggifyPoint earlyElection;

  /// Receives the effects of the current step.
  private Effects<RaftEffect> effects = OUTSIDE_STEP;

  private Runnable leadershipLost = () -> {};
  private Supplier<List<String>> featuresInUse = List::of;
  private long nowNanos;

  /// The current term and vote. They may not be durable yet.
  private Ballot ballot = Ballot.NONE;

  private boolean ballotDurable = true;

  /// When the latest save of the ballot began.
  private long ballotChangedNanos;

  private Role role = Role.FOLLOWER;

  /// The leader of the current term, or [NodeId#NONE] if unknown.
  private NodeId leader = NodeId.NONE;

  /// When the last message from a leader arrived; `Long.MIN_VALUE` initially and after
  /// [#endLeaderLease].
  private long heardNanos = Long.MIN_VALUE;

  /// The highest index known to be committed. It may exceed `durable`, because a majority need not
  /// include this node.
  private long commit;

  /// The highest index that is durable on this node.
  private long durable;

  /// The memory used by the entries after `durable`.
  private long unsyncedBytes;

  RaftState(NodeId self, Abilities abilities, RaftConfig config, Choices choices) {
    this.ignoreLease = choices.buggify("leader-not-heard", 0.2);
    this.timeoutJitter = choices.choice("election-timeout");
    this.earlyElection = choices.buggify("election-soon", 0.1);
    this.self = self;
    this.abilities = abilities;
    this.config = config;
  }

  void onLeadershipLost(Runnable listener) {
    leadershipLost = listener;
  }

  void featuresInUse(Supplier<List<String>> inUse) {
    featuresInUse = inUse;
  }

  List<String> featuresInUse() {
    return featuresInUse.get();
  }

  void beginStep(long now, Effects<RaftEffect> sink) {
    nowNanos = now;
    effects = sink;
  }

  void endStep() {
    effects = OUTSIDE_STEP;
  }

  /// Checks the relations between the fields. They hold between steps, but not always within one.
  void checkInvariants() {
    Invariant.check(commit <= log.lastIndex(), "the commit index is beyond the end of the log");
    Invariant.check(durable <= log.lastIndex(), "the durable index is beyond the end of the log");
    Invariant.check(log.lastTerm() <= term(), "the log's last term is above the current term");
    Invariant.check(
        unsyncedBytes >= 0 && log.waitingBytes() >= 0, "the backlog's size is negative");
    if (role == Role.LEADER || role == Role.CANDIDATE) {
      Invariant.check(
          ballot.votedFor().equals(self) || ballot.lost(),
          "a leader or candidate must have voted for itself");
    }
    if (role != Role.FOLLOWER) {
      Invariant.check(
          leader.equals(leads() ? self : NodeId.NONE), "only a follower has another leader");
    }
  }

  void start(RaftInput.Start start) {
    ballot = start.ballot();
    Boundary boundary = start.boundary();
    log.reset(boundary);
    start.entries().forEach(log::append);
    if (ballot.term() < log.lastTerm()) {
      // The entries reached the disk before the term did. The node has not voted in that term,
      // because a vote is durable before it is sent.
      setTermAndVote(log.lastTerm(), NodeId.NONE);
    }
    log.appliedTo(start.applied());
    commit = start.applied();
    durable = log.lastIndex();
    trace(new RaftTrace.Started(ballot, boundary, start.entries()));
    Invariant.check(
        commit >= log.boundary() && commit <= durable, "the applied index is not in the log");
  }

  /// Appends the intact entries of a damaged log that was set aside.
  void salvage(RaftInput.@Nullable SetAside log) {
    List<Entry> intact = log == null ? List.of() : log.intact();
    for (Entry entry : intact) {
      if (entry.term() > term()) {
        setTermAndVote(entry.term(), NodeId.NONE);
      }
      append(entry);
    }
  }

  long now() {
    return nowNanos;
  }

  long term() {
    return ballot.term();
  }

  Ballot ballot() {
    return ballot;
  }

  boolean isBallotDurable() {
    return ballotDurable;
  }

  long ballotChangedNanos() {
    return ballotChangedNanos;
  }

  void onBallotSaved(Ballot saved) {
    ballotDurable |= saved.equals(ballot);
  }

  Role role() {
    return role;
  }

  boolean leads() {
    return role == Role.LEADER;
  }

  void checkLeads() {
    Invariant.check(leads(), "only the leader may take this step");
  }

  NodeId leader() {
    return leader;
  }

  @Nullable NodeId leaderOrNull() {
    return leader.equals(NodeId.NONE) ? null : leader;
  }

  long commit() {
    return commit;
  }

  long durable() {
    return durable;
  }

  /// Returns the size of the entries that must stay in memory, because the disk or the state
  /// machine still lacks them. Both lack a suffix of the log, so the larger includes the other.
  long backlogBytes() {
    return Math.max(unsyncedBytes, log.waitingBytes());
  }

  /// Returns whether this node is a voter in the latest configuration.
  boolean votes() {
    return log.configuration().votes(self);
  }

  /// Whether this node is the only voter, so that every durable entry has a quorum.
  boolean votesAlone() {
    return log.configuration().isOnly(self);
  }

  /// Whether this node may campaign. A removed voter may still campaign until its removal is
  /// committed, because its log may be ahead of all others (section 4.2.2).
  boolean mayLead() {
    return votes() || log.configuration(commit).votes(self);
  }

  void emit(RaftEffect effect) {
    effects.add(effect);
  }

  /// Sends a message. While the ballot is lost, messages that depend on durable state are dropped,
  /// except for replies to other recovering nodes.
  void send(NodeId to, RaftMessage message) {
    // `TailIs` is the reply to a recovering node.
    boolean allowed =
        message.requiredDurability() == Durability.NOTHING || message instanceof RaftMessage.TailIs;
    if (allowed || !ballot.lost()) {
      effects.add(new RaftEffect.Send(to, message));
    }
  }

  void trace(RaftTrace event) {
    effects.add(new RaftEffect.Trace(event));
  }

  /// Sets and persists the term and vote. A lost ballot stays marked as lost.
  void setTermAndVote(long term, NodeId votedFor) {
    Invariant.check(
        term > ballot.term() || (term == ballot.term() && ballot.votedFor().equals(NodeId.NONE)),
        "cannot lower the term or vote twice in a term");
    save(new Ballot(term, ballot.lost() ? ballot.votedFor() : votedFor));
  }

  /// Replaces a lost ballot with a valid one. The node may already have voted in the current term,
  /// so it records a vote for itself, which keeps it from voting again.
  void regainBallot() {
    Invariant.check(ballot.lost(), "only a lost ballot can be replaced");
    save(new Ballot(term(), self));
  }

  private void save(Ballot next) {
    ballot = next;
    ballotDurable = false;
    ballotChangedNanos = nowNanos;
    effects.add(new RaftEffect.SaveBallot(ballot));
  }

  /// Becomes a follower in the given term.
  ///
  /// @param leaderId the term's leader, or [NodeId#NONE] if unknown
  void becomeFollower(long term, NodeId leaderId) {
    Invariant.check(term >= ballot.term(), "cannot follow a leader from an earlier term");
    if (term > ballot.term()) {
      setTermAndVote(term, NodeId.NONE);
    }
    become(Role.FOLLOWER, leaderId);
  }

  void become(Role next, NodeId leaderId) {
    Invariant.check(
        next != Role.LEADER || (role == Role.CANDIDATE && log.lastTerm() < term()),
        "a new leader must be a candidate, and its term must have no entries yet");
    boolean steppingDown = leads() && next != Role.LEADER;
    boolean changed = next != role || !leaderId.equals(leader);
    role = next;
    leader = leaderId;
    if (steppingDown) {
      leadershipLost.run();
    }
    if (changed) {
      trace(new RaftTrace.RoleChanged(role, term(), leader));
      effects.add(new RaftEffect.RoleChanged(role, term(), leaderOrNull()));
    }
  }

  void onLeaderContact() {
    heardNanos = nowNanos;
    resetElectionTimer();
  }

  /// Restarts the election timer. The timeout is random, to avoid split votes (section 3.4).
  void resetElectionTimer() {
    long timeoutNanos = votes() ? config.electionNanos() : config.learnerNanos();
    long minNanos = earlyElection.fires() ? timeoutNanos / EARLY_ELECTION_DIVISOR : timeoutNanos;
    setElectionTimer(minNanos + timeoutJitter.between(0, timeoutNanos));
  }

  private void setElectionTimer(long nanos) {
    effects.add(new RaftEffect.SetTimer(RaftTimer.ELECTION, nowNanos + nanos));
  }

  void shortenElectionTimer() {
    setElectionTimer(timeoutJitter.between(0, config.electionNanos() / 2));
  }

  /// Lets this node vote for others until it hears from a leader again.
  void endLeaderLease() {
    heardNanos = Long.MIN_VALUE;
  }

  /// Returns whether a message from the leader has arrived since the given time.
  boolean heardAfter(long nanos) {
    return heardNanos > nanos;
  }

  /// Whether this node is the leader, or has heard from it within the minimum election timeout.
  boolean hasCurrentLeader() {
    return leads()
        || (!leader.equals(NodeId.NONE)
            && heardNanos != Long.MIN_VALUE
            && nowNanos - heardNanos < config.electionNanos());
  }

  /// Whether to refuse votes because there is a current leader (section 4.2.3). Safety must not
  /// depend on this check, so fault injection sometimes makes a follower skip it.
  boolean inLeaderLease() {
    return hasCurrentLeader() && (leads() || !ignoreLease.fires());
  }

  /// Whether a log with this last entry is at least as up to date as this node's (section 3.6.1).
  boolean isUpToDate(long lastIndex, long lastTerm) {
    return lastTerm > log.lastTerm()
        || (lastTerm == log.lastTerm() && lastIndex >= log.lastIndex());
  }

  void append(Entry entry) {
    Invariant.check(entry.term() <= term(), "the entry's term is above the current term");
    log.append(entry);
    unsyncedBytes += entry.memoryBytes();
    Invariant.check(durable < entry.index(), "a new entry cannot be durable yet");
    effects.add(new RaftEffect.Append(entry));
    trace(new RaftTrace.Appended(entry));
  }

  void truncateFrom(long index) {
    Invariant.check(index > commit, "cannot truncate committed entries");
    Invariant.check(!leads(), "a leader must not truncate its log");
    log.truncateFrom(index);
    Invariant.check(log.lastIndex() == index - 1, "the log must end before the truncated entry");
    durable = Math.min(durable, index - 1);
    unsyncedBytes = log.bytes(durable, log.lastIndex());
    effects.add(new RaftEffect.TruncateFrom(index));
    trace(new RaftTrace.Truncated(index));
  }

  void onDurable(long index, long term) {
    if (log.term(index) == term) {
      unsyncedBytes -= log.bytes(durable, index);
      durable = Math.max(durable, index);
      trace(new RaftTrace.Durable(durable));
    }
  }

  /// Advances the commit index. It does not wait for the local disk, so that a single slow disk
  /// does not delay writes.
  void commitTo(long index) {
    Invariant.check(index <= log.lastIndex(), "cannot commit beyond the end of the log");
    if (index > commit) {
      commit = index;
      trace(new RaftTrace.Committed(index, term()));
      effects.add(new RaftEffect.Committed(index));
    }
  }

  void onSnapshotInstalled(Boundary boundary) {
    Invariant.check(boundary.index() >= commit, "the snapshot ends before the commit index");
    Invariant.check(boundary.term() <= term(), "the snapshot's term is above the current term");
    log.reset(boundary);
    commit = boundary.index();
    durable = boundary.index();
    unsyncedBytes = 0;
    trace(new RaftTrace.Installed(boundary.index(), boundary.term(), term()));
  }
}
