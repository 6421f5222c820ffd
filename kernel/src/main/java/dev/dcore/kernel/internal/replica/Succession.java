package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.raft.Boundary;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.raft.LogEnd;
import dev.dcore.kernel.internal.raft.Raft;
import dev.dcore.kernel.internal.raft.RaftStatus;
import dev.dcore.kernel.internal.replica.restore.EraClock;
import dev.dcore.kernel.internal.replica.restore.StoreEra;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.persistence.state.StateView;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Moves a replica into a new Raft group after other nodes have restored the store from a backup
/// without it. Each restore begins a new *era* of the store ([StoreEra]), with its own Raft group.
/// An era's *position* is the log index at which it begins. The *ballot* is the replica's saved
/// term and vote, and also records which group the replica belongs to.
///
/// ```text
///   CURRENT --learns of a later era--> SUPERSEDED   neither votes nor serves
///                                         | the old store is abandoned (EraExchange)
///                                      SAVING       the node writes the old data to a backup file
///                                         |
///                                      SWITCHING    the ballot of the new group is being saved
///                                         |
///   CURRENT <--snapshot is installed-- RECEIVING    a learner with an empty log
/// ```
///
/// A replica can also begin an era from its own log ([Survivors]). It is then BEGINNING until the
/// new state and its ballot are durable, and CURRENT afterwards.
///
/// Invariant: the old data is replaced only after it has been backed up, and after the ballot for
/// the new group is durable.
///
/// The later era is saved with the ballot, so a restart continues at SUPERSEDED or RECEIVING. The
/// old state and log stay in place until the leader's snapshot replaces them, as on any lagging
/// replica. Watches therefore stay open, and their watchers are told to resynchronize.
final class Succession {
  /// Maximum number of the restored group's voters to save as contacts. One reachable contact is
  /// enough, and the ballot file has little space.
  private static final int CONTACTS_MAX = 5;

  /// Maximum size of [#foreignSenders].
  private static final int FOREIGN_SENDERS_MAX = 1_024;

  private static final String FOREIGN_NOTE =
      "this replica receives messages from another replicated store: give one of the two clusters"
          + " a different label, or start the nodes that should join with empty directories";

  /// The operations that a succession needs from its replica.
  interface Owner {
    ReplicaPhase phase();

    /// Makes the replica stop taking part in its old group.
    void leaveGroup(long nowNanos);

    /// Starts the replica as a learner in the group that is recorded in the saved ballot.
    void joinGroup(long nowNanos);

    /// Makes the state durable, which now begins an era, and then starts the replica in that era.
    void beginGroup(long nowNanos, Boundary first);
  }

  private enum Stage {
    CURRENT,
    SUPERSEDED,
    SAVING,
    SWITCHING,
    RECEIVING,
    BEGINNING
  }

  private final NodeId self;
  private final List<NodeId> configuredVoters;
  private final Owner owner;
  private final RaftDriver driver;
  private final GroupIdentity identity;
  private final GroupDisk disk;
  private final GroupState state;
  private final SnapshotInstaller installer;

  /// Nodes that have sent messages of an unrelated group.
  private final Set<NodeId> foreignSenders = new TreeSet<>();

  private Runnable onChange = () -> {};
  private Consumer<NodeId> onForeignMessage = _ -> {};
  private Stage stage = Stage.CURRENT;

  /// The later era that this replica is going to join, or null in stage CURRENT.
  private @Nullable StoreEra successor;

  /// The group that this replica has taken over. Its learners without a state know no lineage.
  private long takenOver = GroupOrigin.UNKNOWN;

  /// Creates a succession in stage CURRENT.
  ///
  /// @param configuredVoters the initial voters from the node's configuration. They are saved with
  ///   the new group, because a restart checks that the configured and the saved voters match
  Succession(
      NodeId self,
      List<NodeId> configuredVoters,
      Owner owner,
      RaftDriver driver,
      GroupIdentity identity,
      GroupDisk disk,
      GroupState state,
      SnapshotInstaller installer) {
    this.self = self;
    this.configuredVoters = configuredVoters;
    this.owner = owner;
    this.driver = driver;
    this.identity = identity;
    this.disk = disk;
    this.state = state;
    this.installer = installer;
  }

  /// Registers the callbacks.
  ///
  /// @param changed a callback that runs when the result of [#latestEra] may have changed
  /// @param foreignSender a callback that runs when a node first sends a message that belongs to
  ///   another group
  void listen(Runnable changed, Consumer<NodeId> foreignSender) {
    onChange = changed;
    onForeignMessage = foreignSender;
  }

  /// Whether the replica has left its group, and not yet joined the next.
  boolean isSuperseded() {
    return stage != Stage.CURRENT && stage != Stage.RECEIVING;
  }

  /// Whether the replica has joined the restored group, and still has its old state.
  boolean isReceiving() {
    return stage == Stage.RECEIVING;
  }

  /// Whether the replica waits for the node to save its old data.
  boolean isSaving() {
    return stage == Stage.SAVING && installer.isIdle();
  }

  /// Whether the replica has stopped because of a failure, and so takes no part in a succession.
  boolean isReplicaStopped() {
    return owner.phase().isStopped();
  }

  boolean isBeginning() {
    return stage == Stage.BEGINNING;
  }

  RaftStatus status() {
    return driver.raft().status();
  }

  /// Returns where the log ends, or null unless the replica runs in its group with a settled state.
  @Nullable LogEnd logEnd() {
    long last = driver.raft().lastIndex();
    return stage == Stage.CURRENT && owner.phase().hasOpened() && installer.isIdle()
        ? new LogEnd(disk.terms().term(last), last)
        : null;
  }

  /// Begins an era with the whole log applied. Call it only if [#logEnd] returns a value.
  Refusal beginEra(long nowNanos, long wallMillis, List<NodeId> voters) {
    Invariant.check(logEnd() != null, "only a settled replica can begin an era");
    Raft raft = driver.raft();
    if (!disk.checkpointsIdle()) {
      return new Refusal(ErrorCode.UNAVAILABLE, "a checkpoint is being written: try again");
    }
    ReplicaFailure failing = disk.checkpointFailure();
    if (failing != null) {
      return new Refusal(
          ErrorCode.FAILED_PRECONDITION,
          "the most advanced replica cannot write a checkpoint: " + failing.reason());
    }
    if (!raft.whole()) {
      return new Refusal(
          ErrorCode.FAILED_PRECONDITION, "the most advanced log is damaged: restore a backup");
    }
    long last = raft.lastIndex();
    NewEra era = new NewEra(EraClock.reading(wallMillis * 1_000, last, last), 0);
    ReplicaFailure failure = state.takeOver(raft, identity.group(), era, voters);
    if (failure != null) {
      return new Refusal(ErrorCode.FAILED_PRECONDITION, failure.reason());
    }
    stage = Stage.BEGINNING;
    takenOver = identity.group();
    disk.warn("this replica takes the store over from the voters that have left");
    owner.beginGroup(nowNanos, state.boundary(voters));
    return Refusal.NONE;
  }

  /// The voters of the group that a superseded replica has left.
  Configuration formerVoters() {
    return driver.raft().configuration();
  }

  /// The latest era that this replica knows; null while it is opening, is loading a snapshot, or
  /// does not know its group.
  @Nullable StoreEra latestEra() {
    StoreEra laterEra = successor;
    if (laterEra != null) {
      return laterEra.relayedBy(isSuperseded() ? identity.group() : GroupOrigin.UNKNOWN);
    }
    boolean known =
        stage != Stage.BEGINNING
            && owner.phase().hasOpened()
            && identity.group() != GroupOrigin.UNKNOWN;
    return known && !installer.isLoading() ? ownEra() : null;
  }

  /// Describes the era of this replica's own state.
  ///
  /// The voters are omitted on a new learner, which has no state yet. Its era's position is still
  /// 0, so any restored store would look later. If that store also shared a voter with the
  /// learner's group, the learner would wrongly conclude that it had been superseded. A log that
  /// begins at index 1 proves that position right, even if none of it has been applied.
  private StoreEra ownEra() {
    StateView view = state.replicated().latest();
    long group = identity.group();
    boolean hasState = state.position() > 0;
    boolean knowsEra = hasState || (driver.raft().boundary() == 0 && driver.raft().lastIndex() > 0);
    return new StoreEra(
        group,
        Lineage.of(view, group),
        state.replicated().reader().era(),
        knowsEra ? driver.raft().configuration().voters() : List.of(),
        Lineage.formerVoters(view),
        takenOver,
        hasState);
  }

  /// Returns why the replica refuses requests in the stages SUPERSEDED and SAVING; null in other
  /// stages.
  @Nullable ReplicaFailure obstacle() {
    return stage == Stage.SUPERSEDED || stage == Stage.SAVING ? ReplicaFailure.of(advice()) : null;
  }

  /// Returns a message for the operator that explains why the replica has stopped and what it is
  /// waiting for.
  private String advice() {
    String restored =
        "the replica has stopped: other nodes have restored the store at revision "
            + successor().position();
    if (stage == Stage.SAVING) {
      return restored
          + "; this replica will join them once its old data is saved; if this persists, see the log";
    }
    if (isAhead()) {
      return restored
          + ", which this replica has already reached, so revisions would repeat:"
          + " restore again with --min-revision "
          + (highestIndex() + 1);
    }
    return restored
        + "; this replica will join them once a majority of the earlier voters is gone;"
        + " after a takeover, stop the earlier voters that still run; if the restore was a mistake, stop the restored agents, back up an earlier voter with `dcore backup FILE"
        + " --read local`, and restore that file with --min-revision "
        + (successor().position() + 1);
  }

  /// Returns whether this replica has already reached the index at which the later era begins. If
  /// so, joining that era would reuse revision numbers.
  private boolean isAhead() {
    return highestIndex() >= successor().position();
  }

  private long highestIndex() {
    return Math.max(state.position(), driver.raft().lastIndex());
  }

  /// Whether there is data to save. A learner that has just switched groups has an old state but no
  /// log, and has already saved that state.
  private boolean hasOldData() {
    return state.position() > 0
        ? driver.raft().lastIndex() >= state.position()
        : driver.raft().lastIndex() > 0;
  }

  private StoreEra successor() {
    return Invariant.present(successor, "no later era is known");
  }

  /// Returns an error reply if the request would use the outdated state, or null if it may be
  /// served.
  @Nullable GroupAnswer refusal(GroupRequest request) {
    // Allow status requests, watches, and the two requests that the move needs: TakeAll backs up
    // the old data, and FollowRestore reports that the backup is saved.
    boolean served =
        stage == Stage.CURRENT
            || RequestServer.isStatusRequest(request)
            || request instanceof GroupRequest.Watch
            || request instanceof GroupRequest.TakeNotices
            || request instanceof GroupRequest.TakeNoticesUpTo
            || request instanceof GroupRequest.EndWatch
            || request instanceof GroupRequest.FollowRestore
            || (request instanceof GroupRequest.TakeAll && isSuperseded() && hasOldData());
    if (served) {
      return null;
    }
    if (stage == Stage.SUPERSEDED) {
      return new GroupAnswer.Replied(
          new ClientReply.Stopped(ErrorCode.FAILED_PRECONDITION, advice(), false));
    }
    String reason = "the store was restored, and this replica has not received it yet";
    return request instanceof GroupRequest.Call
        ? new GroupAnswer.Replied(new ClientReply.NotLeader(reason, NodeId.NONE))
        : GroupAnswer.rejected(ErrorCode.UNAVAILABLE, reason);
  }

  /// Restores the stage after a restart. Called after the replica has read its disk and before Raft
  /// starts.
  void onOpened(long nowNanos) {
    Invariant.check(stage == Stage.CURRENT, "a succession must not begin before the replica opens");
    StoreEra laterEra = disk.ballots().successor();
    successor = laterEra;
    if (laterEra != null) {
      stage = laterEra.group() == identity.group() ? Stage.RECEIVING : Stage.SUPERSEDED;
    }
    onInstalled(nowNanos);
  }

  /// Completes the succession if the durable state now belongs to the later era.
  void onInstalled(long nowNanos) {
    if (isBeginning()) {
      stage = Stage.CURRENT;
    }
    if (isReceiving() && state.replicated().reader().era() >= successor().position()) {
      stage = Stage.CURRENT;
      successor = null;
      disk.ballots().saveSuccessor(nowNanos, null);
    }
    onChange.run();
  }

  /// Handles an era reported by a peer. If it is later than the latest known era, the replica
  /// leaves its group and enters stage SUPERSEDED. Call this only if [#latestEra] returns a
  /// non-null value.
  void onEraReceived(long nowNanos, NodeId from, StoreEra received) {
    StoreEra known = Invariant.present(latestEra(), "this replica's era is not known yet");
    boolean isLater =
        received.supersedes(known)
            || (isSuperseded()
                && !installer.isLoading()
                && received.position() > known.position()
                && received.supersedes(ownEra()));
    if (isLater && received.group() != identity.group()) {
      boolean leaves = !isSuperseded();
      stage = Stage.SUPERSEDED;
      successor = received;
      disk.ballots().saveSuccessor(nowNanos, received);
      disk.warn(advice());
      onChange.run();
      if (leaves) {
        owner.leaveGroup(nowNanos);
      }
    }
    if ((isLater || received.group() == known.group())
        && foreignSenders.remove(from)
        && foreignSenders.isEmpty()) {
      disk.retract(FOREIGN_NOTE);
    }
  }

  /// Called when a node sends a message that belongs to another Raft group.
  void onForeignMessage(NodeId from) {
    if (!isSuperseded()
        && foreignSenders.size() < FOREIGN_SENDERS_MAX
        && foreignSenders.add(from)) {
      disk.note(FOREIGN_NOTE);
      onForeignMessage.accept(from);
    }
  }

  /// Returns whether this replica is ready to join `era` as soon as the old store is abandoned.
  boolean awaits(StoreEra era) {
    return stage == Stage.SUPERSEDED && era.group() == successor().group() && !isAhead();
  }

  /// Begins the move to the restored group. Called once the old store is abandoned.
  ///
  /// @param current the era to join, as reported by a replica that has the restored state.
  ///   [#awaits] must be true for it
  void follow(long nowNanos, StoreEra current) {
    Invariant.check(awaits(current), "a replica follows only the era that it awaits");
    if (installer.isIdle()) {
      successor = current;
      stage = Stage.SAVING;
      if (!hasOldData()) {
        onSaved(nowNanos, state.position());
      }
    }
  }

  /// Called when the node has durably backed up the old data up to `position`.
  void onSaved(long nowNanos, long position) {
    if (isSaving() && position >= state.position()) {
      stage = Stage.SWITCHING;
      installer.drop();
      // Leave this node out of the saved voters, even if the restore named it as a voter. It must
      // not vote before it has the restored state.
      List<NodeId> contacts =
          successor().voters().stream().filter(id -> !id.equals(self)).limit(CONTACTS_MAX).toList();
      disk.ballots()
          .switchGroup(nowNanos, new GroupOrigin(successor().group(), configuredVoters), contacts);
    }
  }

  /// Joins the new group once its ballot is durable. If the replica joined earlier, a crash could
  /// leave it with the new group's state but the old group's ballot.
  ///
  /// @param group the group recorded in the ballot that has just become durable
  void onBallotSaved(long nowNanos, long group) {
    if (stage == Stage.SWITCHING && group == successor().group() && !owner.phase().isStopped()) {
      stage = Stage.RECEIVING;
      disk.warn("this replica follows the restored store as a learner");
      owner.joinGroup(nowNanos);
    }
  }
}
