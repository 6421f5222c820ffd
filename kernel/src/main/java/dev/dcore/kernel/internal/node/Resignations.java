package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.membership.Flag;
import dev.dcore.kernel.internal.raft.RaftStatus;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.internal.replica.voters.VotersTrace;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Lets a voter ask the leader before it leaves. It keeps its vote. But if the majority ends with
/// it, the replicas that stay first get the whole log. They can then take over without loss, in
/// case the voters never return.
///
/// ```text
///   RESIGN    voter to leader     repeated until the voter may leave
///   STANDBY   leader to member    do you replicate the store? A new leader may not know you yet
///   LEAVING   voter to voters     do not count on this node, whichever of you leads next
/// ```
///
/// Invariants: a leaving node waits at most [#CATCH_UP_NANOS]. While the majority is leaving, no
/// voter accepts a write, so the log stops growing.
final class Resignations {
  private static final String RESIGN = "resign";
  private static final String STANDBY = "dcore-standby";
  private static final String LEAVING = "resign-kept";

  private static final Outcome MAY_LEAVE = new Outcome.Ok(new byte[0]);
  private static final Outcome MAJORITY_ENDS = new Outcome.Ok(new byte[1]);
  private static final Outcome CATCHING_UP = new Outcome.Rejected(ErrorCode.CONFLICT, "ask again");
  private static final Outcome NOT_LEADER =
      new Outcome.Rejected(ErrorCode.UNAVAILABLE, "ask again");

  /// How long a voter waits for a leader's answer: enough for an election.
  private static final long RESIGN_NANOS = Duration.ofSeconds(3).toNanos();

  /// How long a voter waits for other replicas to catch up. Kubernetes kills it after 30 seconds.
  private static final long CATCH_UP_NANOS = Duration.ofSeconds(20).toNanos();

  private static final long RETRY_NANOS = Duration.ofMillis(40).toNanos();

  /// A node warns if it still runs this long after the majority has left.
  private static final long WARNING_NANOS = Duration.ofSeconds(5).toNanos();

  /// The most members unknown to Raft that the leader asks, since each may cost a handshake.
  private static final int ASKED_MAX = 64;

  private enum Timer {
    RESIGN,
    GIVE_UP,
    WARN
  }

  private final Host host;
  private final GroupPart group;
  private final Function<NodeId, String> labels;
  private final Timers<Timer> timers;
  private final Set<NodeId> leaving = new TreeSet<>();

  /// For each member that was asked to stand by, whether it may have a replica.
  private final Map<NodeId, Boolean> standbys = new TreeMap<>();

  private NodeId self = NodeId.NONE;
  private boolean resigning;
  private boolean hadMajority;
  private long beganNanos;

  /// @param labels returns a voter's name, or else its id
  Resignations(Host host, GroupPart group, Function<NodeId, String> labels) {
    this.host = host;
    this.group = group;
    this.labels = labels;
    this.timers = host.timers(this::onTimer);
    host.serve(RESIGN, (from, _, answer) -> answer.accept(onResign(from)));
    host.serve(LEAVING, (from, _, _) -> onLeaving(from));
    host.serve(STANDBY, (_, store, answer) -> answer.accept(onStandby(store)));
  }

  void start(NodeId id) {
    self = id;
  }

  // ----------------------------------------------------------------------------------- other nodes

  void onMember(MemberEvent event) {
    NodeId id = event.member().id();
    switch (event.kind()) {
      case JOINED, DIED, LEFT, RESTARTED, REAPED, REPLACED -> {
        leaving.remove(id);
        standbys.remove(id);
      }
      case SUSPECTED, REFUTED, REVIVED, UPDATED -> {}
    }
    if (event.kind() == MemberEvent.Kind.LEFT && group.isVoter(id) && !id.equals(self)) {
      timers.set(Timer.WARN, WARNING_NANOS);
    }
  }

  private Outcome onResign(NodeId voter) {
    RaftStatus raft = group.runningRaft();
    if (raft == null || raft.role() != Role.LEADER) {
      return NOT_LEADER;
    }
    onLeaving(voter);
    if (!raft.configuration().votes(voter) || hasMajority(raft)) {
      return MAY_LEAVE;
    }
    Map<NodeId, Long> matches = new TreeMap<>();
    raft.followers().forEach(it -> matches.put(it.id(), it.match()));
    matches.put(self, raft.lastIndex());
    boolean lags = false;
    for (NodeId id : stayingReplicas()) {
      Long match = matches.get(id);
      lags |= match == null ? mayReplicate(id) : match < raft.lastIndex();
    }
    return lags ? CATCHING_UP : MAJORITY_ENDS;
  }

  private boolean mayReplicate(NodeId id) {
    if (!standbys.containsKey(id) && standbys.size() < ASKED_MAX) {
      standbys.put(id, true);
      host.call(
          id,
          STANDBY,
          Bytes.ofLong(group.group()),
          RESIGN_NANOS,
          outcome -> standbys.replace(id, !(outcome instanceof Outcome.Rejected)));
    }
    return standbys.getOrDefault(id, false);
  }

  /// @param store the number of the asking node's Raft group
  private Outcome onStandby(byte[] store) {
    return store.length == Long.BYTES && group.mayReplicate(Bytes.getLong(store, 0))
        ? MAY_LEAVE
        : new Outcome.Rejected(ErrorCode.FAILED_PRECONDITION, "this node has no such replica");
  }

  private void onLeaving(NodeId member) {
    if (isPresent(member)) {
      leaving.add(member);
    }
    RaftStatus raft = group.isVoter(member) ? group.runningRaft() : null;
    if (raft != null && !hasMajority(raft)) {
      group.holdWrites(RESIGN_NANOS);
    }
  }

  /// Whether the member is running, as far as this node knows, and has not asked to leave.
  private boolean isPresent(NodeId id) {
    Member member = host.member(id);
    return member != null && member.state().participates() && !leaving.contains(id);
  }

  private boolean hasMajority(RaftStatus raft) {
    return raft.configuration().decides(this::isPresent);
  }

  private List<NodeId> stayingReplicas() {
    return host.members().stream()
        .filter(it -> isPresent(it.id()) && !Flag.WITHOUT_REPLICA.marks(it))
        .map(Member::id)
        .toList();
  }

  // ------------------------------------------------------------------------------------- this node

  /// Begins to resign. The node may leave once [#resigning] is false.
  void resign() {
    RaftStatus raft = group.runningRaft();
    if (!resigning && raft != null && raft.configuration().votes(self)) {
      resigning = true;
      hadMajority = hasMajority(raft);
      beganNanos = host.nowNanos();
      timers.set(Timer.GIVE_UP, RESIGN_NANOS);
      askLeader();
    }
  }

  boolean resigning() {
    return resigning;
  }

  private void onTimer(Timer timer) {
    switch (timer) {
      case RESIGN -> askLeader();
      case GIVE_UP -> finish(false, ", and other replicas may lack the last writes");
      case WARN -> {
        RaftStatus raft = group.runningRaft();
        if (raft != null && isPresent(self) && !hasMajority(raft)) {
          host.trace(
              new VotersTrace.MajorityLeft(
                  "the store has lost its majority"
                      + remedy(raft)
                      + ", or, if they are gone for good, run `dcore voters --take-over` on a"
                      + " remaining member"));
        }
      }
    }
  }

  private void askLeader() {
    RaftStatus raft = group.runningRaft();
    // A leader stays until the other replicas have its log, or until Raft makes it step down.
    if (!resigning
        || raft == null
        || (raft.role() != Role.LEADER && !hasMajority(raft))
        || stayingReplicas().stream().allMatch(self::equals)) {
      finish(false, "");
      return;
    }
    NodeId leader = raft.leader();
    if (leader == null) {
      timers.set(Timer.RESIGN, RETRY_NANOS);
    } else {
      host.call(leader, RESIGN, new byte[0], RESIGN_NANOS, this::onAnswer);
    }
  }

  private void onAnswer(Outcome outcome) {
    if (outcome instanceof Outcome.Ok(byte[] answer)) {
      finish(answer.length > 0, "");
      return;
    }
    if (outcome instanceof Outcome.Rejected it && it.code() == ErrorCode.CONFLICT) {
      timers.set(Timer.GIVE_UP, Math.max(0, beganNanos + CATCH_UP_NANOS - host.nowNanos()));
    }
    timers.set(Timer.RESIGN, RETRY_NANOS);
  }

  /// @param endsMajority whether the leader has said so. This node may not have noticed yet
  private void finish(boolean endsMajority, String caveat) {
    RaftStatus raft = resigning ? group.runningRaft() : null;
    resigning = false;
    if (raft == null) {
      return;
    }
    onLeaving(self);
    raft.configuration().all().stream()
        .filter(this::isPresent)
        .forEach(id -> host.tell(id, LEAVING, new byte[0]));
    if ((endsMajority || (hadMajority && !hasMajority(raft)))
        && host.members().stream().anyMatch(it -> isPresent(it.id()))) {
      host.trace(
          new VotersTrace.MajorityEnds(
              "this departure ends the store's majority" + caveat + remedy(raft)));
    }
  }

  private String remedy(RaftStatus raft) {
    return raft.configuration().all().stream()
        .filter(id -> !isPresent(id))
        .map(labels)
        .sorted()
        .collect(
            Collectors.joining(
                ", ", ": keep the data of ", ", and start them again to resume writes"));
  }
}
