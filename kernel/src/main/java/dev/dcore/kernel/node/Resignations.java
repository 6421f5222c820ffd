package dev.dcore.kernel.node;

import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.marks.WithoutReplica;
import dev.dcore.kernel.consensus.Configuration;
import dev.dcore.kernel.consensus.RaftStatus;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.messaging.Outcome;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Timers;
import dev.dcore.kernel.voters.AnnounceStop;
import dev.dcore.kernel.voters.Autopilot;
import dev.dcore.kernel.voters.Roster;
import dev.dcore.kernel.voters.VotersTrace;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Lets a replica *resign* before it leaves, tracks which other replicas are leaving, and logs
/// departures that end the majority. [AutomaticVoters] is the leader's side.
///
/// ```text
///   STOPPING   to the voters       do not give this node a vote
///   STANDBY    to other members    could you succeed this node? The leader may not know you yet
///   RESIGN     to the leader       repeated until the node may leave, with or without its vote
///   LEAVING    to the voters       do not count on this node
/// ```
///
/// Invariant: a leaving node waits at most [#HAND_OVER_NANOS].
final class Resignations {
  /// The request has a body of one byte while the node expects a successor, and otherwise none.
  static final String RESIGN = "resign";

  private static final String STOPPING = "dcore-stopping";
  private static final String STANDBY = "dcore-standby";
  private static final String LEAVING = "resign-kept";

  /// How long a node without a successor waits to be demoted: enough for an election and for
  /// concurrent resignations.
  private static final long RESIGN_NANOS = Duration.ofSeconds(3).toNanos();

  /// How long a node waits for a successor to catch up. Kubernetes kills it after 30 seconds.
  private static final long HAND_OVER_NANOS = Duration.ofSeconds(20).toNanos();

  /// The pause before a vote is handed over. If the whole cluster is being stopped, the successor
  /// says so meanwhile, and the votes stay where they are.
  private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

  private static final long RETRY_NANOS = Duration.ofMillis(40).toNanos();

  /// A node warns if it still runs this long after the majority has left.
  private static final long WARNING_NANOS = Duration.ofSeconds(5).toNanos();

  /// The most members that are asked to stand by. The leader may still choose any other.
  private static final int ASKED_MAX = 64;

  private enum Timer {
    RESIGN,
    GIVE_UP,
    WARN
  }

  private final Host host;
  private final GroupPart group;
  private final MemberKinds kinds;
  private final Timers<Timer> timers;
  private final Set<NodeId> stopping = new TreeSet<>();
  private final Set<NodeId> leaving = new TreeSet<>();

  /// The members that have offered to succeed this node.
  private final Set<NodeId> standbys = new TreeSet<>();

  /// Null unless the cluster manages its voters.
  private @Nullable Autopilot autopilot;

  private NodeId self = NodeId.NONE;
  private boolean resigning;

  /// The term of the leader that was last asked, and by when that leader should know the standbys.
  private long askedTerm;

  private long expectsUntilNanos;

  Resignations(Host host, GroupPart group) {
    this.host = host;
    this.group = group;
    this.kinds = new MemberKinds(host);
    this.timers = host.timers(this::onTimer);
    host.serve(STOPPING, (from, _, _) -> onStopping(from));
    host.serve(LEAVING, (from, _, _) -> onLeaving(from));
    host.serve(STANDBY, (_, body, answer) -> answer.accept(standBy(body)));
    host.answer(
        AnnounceStop.class,
        (_, answer) -> {
          announceStop();
          answer.accept(true);
        });
  }

  void start(NodeId id) {
    self = id;
  }

  MemberKinds kinds() {
    return kinds;
  }

  void use(Autopilot pilot) {
    autopilot = pilot;
  }

  // ----------------------------------------------------------------------------------- other nodes

  void onMember(MemberEvent event) {
    kinds.onMember(event);
    NodeId id = event.member().id();
    switch (event.kind()) {
      case JOINED, DIED, LEFT, RESTARTED, REAPED, REPLACED -> {
        stopping.remove(id);
        leaving.remove(id);
      }
      case SUSPECTED, REFUTED, REVIVED, UPDATED -> {}
    }
    if (event.kind() == MemberEvent.Kind.LEFT && group.isVoter(id) && !id.equals(self)) {
      timers.set(Timer.WARN, WARNING_NANOS);
    }
  }

  void onStopping(NodeId member) {
    if (isPresent(member)) {
      stopping.add(member);
    }
  }

  void onLeaving(NodeId member) {
    if (isPresent(member)) {
      leaving.add(member);
    }
  }

  /// Whether the member is running, as far as this node knows, and has not been allowed to leave.
  boolean isPresent(NodeId id) {
    Member member = host.member(id);
    return member != null && member.state().participates() && !leaving.contains(id);
  }

  Roster roster(RaftStatus raft) {
    long silenceNanos = Math.max(Autopilot.SILENCE_NANOS, group.electionNanos());
    return new Roster(
        raft,
        host::member,
        kinds::of,
        stopping::contains,
        leaving::contains,
        host::isWrittenOff,
        silenceNanos);
  }

  /// @param store the number of the asking node's Raft group
  private Outcome standBy(byte[] store) {
    return !stopping.contains(self)
            && store.length == Long.BYTES
            && group.mayReplicate(Bytes.getLong(store, 0))
        ? new Outcome.Ok(kinds.own().encode())
        : new Outcome.Rejected(ErrorCode.FAILED_PRECONDITION, "this node cannot vote");
  }

  /// Whether a request needs no retry: it succeeded, or the node's release does not know it.
  static boolean isFinal(Outcome outcome) {
    return outcome instanceof Outcome.Ok
        || (outcome instanceof Outcome.Rejected rejected
            && rejected.code() == ErrorCode.UNSUPPORTED);
  }

  // ------------------------------------------------------------------------------------- this node

  private void announceStop() {
    if (stopping.add(self)) {
      tellVoters(STOPPING);
    }
  }

  /// Begins to resign. The node may leave once [#resigning] is false.
  void resign() {
    announceStop();
    RaftStatus raft = group.runningRaft();
    if (resigning || raft == null) {
      return;
    }
    resigning = true;
    timers.set(Timer.GIVE_UP, RESIGN_NANOS);
    Autopilot pilot = autopilot;
    Configuration voters = raft.configuration();
    if (pilot == null || !mayVote(raft)) {
      finish();
      return;
    }
    List<NodeId> candidates =
        host.members().reversed().stream()
            .filter(member -> !member.temporary() && !WithoutReplica.marks(member))
            .map(Member::id)
            .filter(id -> voters.votes(self) && couldSucceed(id, voters))
            .limit(ASKED_MAX)
            .toList();
    if (!candidates.isEmpty()) {
      askToStandBy(candidates);
    } else if (!voters.votes(self)
        || voters.joint()
        || pilot.mayResign(self, voters, this::isPresent)) {
      askLeader(); // A learner asks too, because the leader may be promoting it.
    } else {
      finish();
    }
  }

  boolean resigning() {
    return resigning;
  }

  /// Whether this node is a voter, or a leader might be making it one.
  private boolean mayVote(RaftStatus raft) {
    return raft.configuration().votes(self) || (raft.leader() != null && isLasting());
  }

  private boolean isLasting() {
    Member member = host.member(self);
    return member != null && !member.temporary();
  }

  private boolean couldSucceed(NodeId id, Configuration voters) {
    return isPresent(id) && !stopping.contains(id) && !voters.votes(id);
  }

  private void askToStandBy(List<NodeId> candidates) {
    timers.set(Timer.RESIGN, PAUSE_NANOS);
    long beganNanos = host.nowNanos();
    byte[] store = new byte[Long.BYTES];
    Bytes.putLong(store, 0, group.group());
    int[] refusals = {0};
    for (NodeId candidate : candidates) {
      host.call(
          candidate,
          STANDBY,
          store,
          RESIGN_NANOS,
          outcome -> {
            long elapsedNanos = host.nowNanos() - beganNanos;
            if (MemberKinds.in(outcome).maySucceed(kinds.own())) {
              standbys.add(candidate);
              timers.set(Timer.GIVE_UP, HAND_OVER_NANOS - elapsedNanos);
            } else if (++refusals[0] == candidates.size() && elapsedNanos < PAUSE_NANOS) {
              timers.set(Timer.RESIGN, 0);
            }
          });
    }
  }

  private void onTimer(Timer timer) {
    switch (timer) {
      case RESIGN -> askLeader();
      case GIVE_UP -> finish();
      case WARN -> {
        RaftStatus raft = group.runningRaft();
        if (raft != null && isPresent(self) && !raft.configuration().decides(this::isPresent)) {
          host.trace(
              new VotersTrace.MajorityLeft("the store has lost its majority" + remedy(raft)));
        }
      }
    }
  }

  private void askLeader() {
    RaftStatus raft = group.runningRaft();
    if (!resigning || raft == null || !raft.configuration().decides(this::isPresent)) {
      finish();
      return;
    }
    NodeId leader = raft.leader();
    if (leader == null) {
      timers.set(Timer.RESIGN, RETRY_NANOS);
      return;
    }
    if (raft.term() != askedTerm) {
      // A learner finds a new leader only after its own election timeout.
      askedTerm = raft.term();
      expectsUntilNanos = host.nowNanos() + RESIGN_NANOS + 2 * group.electionNanos();
    }
    boolean expectsSuccessor =
        host.nowNanos() < expectsUntilNanos
            && standbys.stream().anyMatch(id -> couldSucceed(id, raft.configuration()));
    host.call(
        leader,
        RESIGN,
        new byte[expectsSuccessor ? 1 : 0],
        RESIGN_NANOS,
        outcome -> {
          if (isFinal(outcome)) {
            finish();
          } else {
            timers.set(Timer.RESIGN, RETRY_NANOS);
          }
        });
  }

  private void finish() {
    RaftStatus raft = resigning ? group.runningRaft() : null;
    resigning = false;
    if (raft == null) {
      return;
    }
    leaving.add(self);
    // Otherwise a new leader could count on this node when it decides on another's resignation.
    tellVoters(LEAVING);
    Configuration voters = raft.configuration();
    if (voters.decides(id -> id.equals(self) || isPresent(id))
        && !voters.decides(this::isPresent)
        && host.members().stream().anyMatch(member -> isPresent(member.id()))) {
      host.trace(
          new VotersTrace.MajorityEnds("this departure ends the store's majority" + remedy(raft)));
    }
  }

  private void tellVoters(String subject) {
    RaftStatus raft = autopilot == null ? null : group.runningRaft();
    if (raft != null && (raft.configuration().votes(self) || isLasting())) {
      raft.configuration().all().stream()
          .filter(id -> !id.equals(self) && isPresent(id))
          .forEach(id -> host.tell(id, subject, new byte[0]));
    }
  }

  private String remedy(RaftStatus raft) {
    return raft.configuration().all().stream()
        .filter(id -> !isPresent(id))
        .map(this::nameOf)
        .sorted()
        .collect(
            Collectors.joining(
                ", ", ": keep the data of ", ", and start them again to resume writes"));
  }

  private String nameOf(NodeId id) {
    Member member = host.member(id);
    return member == null ? id.toString() : member.name();
  }
}
