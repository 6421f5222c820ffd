package dev.dcore.kernel.node;

import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.marks.Flag;
import dev.dcore.kernel.cluster.marks.Mark;
import dev.dcore.kernel.consensus.Configuration;
import dev.dcore.kernel.consensus.RaftStatus;
import dev.dcore.kernel.consensus.Role;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.messaging.Outcome;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Timers;
import dev.dcore.kernel.voters.AnnounceStop;
import dev.dcore.kernel.voters.Autopilot;
import dev.dcore.kernel.voters.MemberKind;
import dev.dcore.kernel.voters.Observation;
import dev.dcore.kernel.voters.Risk;
import dev.dcore.kernel.voters.VotersTrace;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Lets a replica *resign* before it leaves, tracks which other replicas are leaving, and logs
/// departures that end the majority. [AutomaticVoters] is the leader's side.
///
/// ```text
///   STOPPING   to the voters       do not give this node a vote; carries its kind
///   STANDBY    to other members    do you replicate the store? The leader may not know you yet
///   RESIGN     to the leader       repeated until the node may leave, with or without its vote
///   LEAVING    to the voters       do not count on this node
/// ```
///
/// Invariants: a leaving node waits at most [#HAND_OVER_NANOS]. While the majority is leaving and
/// other members stay, no voter accepts a write, so that those members can get the whole log.
final class Resignations {
  /// The request lists the ids of the standbys that the leader should wait for. In release 0.6, a
  /// voter sends one byte instead, and a leader only tests whether the body is empty.
  static final String RESIGN = "resign";

  /// The answer to a node that may leave, although the majority ends with it.
  static final Outcome MAJORITY_ENDS = new Outcome.Ok(new byte[1]);

  /// The answer to a node that must wait until the replicas that stay have the whole log.
  static final Outcome CATCHING_UP = new Outcome.Rejected(ErrorCode.CONFLICT, "ask again");

  private static final int ID_BYTES = 16;

  private static final String STOPPING = "dcore-stopping";
  private static final String STANDBY = "dcore-standby";
  private static final String LEAVING = "resign-kept";

  /// How long a node without a successor waits to be demoted: enough for an election and for
  /// concurrent resignations.
  private static final long RESIGN_NANOS = Duration.ofSeconds(3).toNanos();

  /// How long a node waits for other replicas to catch up. Kubernetes kills it after 30 seconds.
  private static final long HAND_OVER_NANOS = Duration.ofSeconds(20).toNanos();

  /// The pause before a vote is handed over. If the whole cluster is being stopped, the successor
  /// says so meanwhile, and the votes stay where they are.
  private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

  private static final String TAKE_OVER =
      ", or, if they are gone for good, run `dcore voters --take-over` on a remaining member";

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

  private enum Ending {
    PLAIN,
    /// The leader has said that the majority ends. This node may not have noticed yet.
    ENDS_MAJORITY,
    TIMED_OUT
  }

  private final Host host;
  private final GroupPart group;
  private final MemberKinds kinds;
  private final Timers<Timer> timers;
  private final Set<NodeId> stopping = new TreeSet<>();
  private final Set<NodeId> leaving = new TreeSet<>();

  /// The learners that have answered that they will keep running.
  private final Set<NodeId> standbys = new TreeSet<>();

  /// Null unless the cluster manages its voters.
  private @Nullable Autopilot autopilot;

  private NodeId self = NodeId.NONE;
  private boolean resigning;

  /// Whether the majority was running when this node began to resign.
  private boolean hadMajority;

  /// The term of the leader that was last asked, and by when that leader should know the standbys.
  private long askedTerm;

  private long expectsUntilNanos;
  private long beganNanos;

  Resignations(Host host, GroupPart group) {
    this.host = host;
    this.group = group;
    this.kinds = new MemberKinds(host, group::isVoter);
    this.timers = host.timers(this::onTimer);
    host.serve(
        STOPPING,
        (from, kind, _) -> {
          kinds.onTold(from, kind);
          onStopping(from);
        });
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
    if (autopilot != null) {
      autopilot.onMember(host.nowNanos(), event);
    }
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
      if (autopilot != null) {
        autopilot.onLeaving(host.nowNanos(), member);
      }
    }
    RaftStatus raft = autopilot != null && group.isVoter(member) ? group.runningRaft() : null;
    if (raft != null && !raft.configuration().decides(this::isPresent) && othersStay()) {
      group.holdWrites(RESIGN_NANOS);
    }
  }

  /// Whether the member is running, as far as this node knows, and has not been allowed to leave.
  boolean isPresent(NodeId id) {
    Member member = host.member(id);
    return member != null && member.state().participates() && !leaving.contains(id);
  }

  Observation observe(RaftStatus raft) {
    long silenceNanos = Math.max(Autopilot.SILENCE_NANOS, group.electionNanos());
    return new Observation(
        host.nowNanos(),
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
    if (stopping.contains(self)
        || store.length != Long.BYTES
        || !group.mayReplicate(Bytes.getLong(store, 0))) {
      return new Outcome.Rejected(ErrorCode.FAILED_PRECONDITION, "this node cannot vote");
    }
    return new Outcome.Ok(kinds.own().encode());
  }

  List<NodeId> standbysIn(byte[] request) {
    if (request.length == 1) {
      return learners().stream().map(Member::id).toList();
    }
    List<NodeId> ids = new ArrayList<>();
    for (ByteBuffer in = ByteBuffer.wrap(request);
        in.remaining() >= ID_BYTES && ids.size() < ASKED_MAX; ) {
      ids.add(new NodeId(in.getLong(), in.getLong()));
    }
    return ids;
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
    beganNanos = host.nowNanos();
    timers.set(Timer.GIVE_UP, RESIGN_NANOS);
    Autopilot pilot = autopilot;
    Configuration voters = raft.configuration();
    hadMajority = voters.decides(this::isPresent);
    if (pilot == null || !(voters.votes(self) || (raft.leader() != null && mark().mayVote()))) {
      finish();
      return;
    }
    List<Member> learners = voters.votes(self) ? learners() : List.of();
    if (!learners.isEmpty()) {
      askToStandBy(learners);
    } else if (!voters.votes(self)) {
      askLeader(); // The leader may be promoting this learner.
    } else if (voters.all().size() > pilot.founderCount()) {
      timers.set(Timer.RESIGN, mark() == Mark.LASTING ? PAUSE_NANOS : 0);
    } else if (othersStay()
        || host.members().stream().anyMatch(it -> pilot.isSuccessor(observe(raft), it.id()))) {
      askLeader();
    } else {
      finish();
    }
  }

  boolean resigning() {
    return resigning;
  }

  /// Returns the members that could stand by, the lasting ones first.
  private List<Member> learners() {
    return host.members().reversed().stream()
        .filter(it -> stays(it.id()) && !group.isVoter(it.id()) && !Flag.WITHOUT_REPLICA.marks(it))
        .sorted(Comparator.<Member, Mark>comparing(Mark::of))
        .limit(ASKED_MAX)
        .toList();
  }

  private Mark mark() {
    return Mark.of(host.members().getFirst());
  }

  private boolean stays(NodeId id) {
    return isPresent(id) && !stopping.contains(id);
  }

  private boolean othersStay() {
    return host.members().stream()
        .anyMatch(it -> stays(it.id()) && !Flag.WITHOUT_REPLICA.marks(it));
  }

  private void awaitOthers() {
    timers.set(Timer.GIVE_UP, Math.max(0, beganNanos + HAND_OVER_NANOS - host.nowNanos()));
  }

  private void askToStandBy(List<Member> learners) {
    timers.set(Timer.RESIGN, PAUSE_NANOS);
    byte[] store = Bytes.ofLong(group.group());
    int[] unsuitable = {0};
    for (Member learner : learners) {
      host.call(
          learner.id(),
          STANDBY,
          store,
          RESIGN_NANOS,
          outcome -> {
            long elapsedNanos = host.nowNanos() - beganNanos;
            if (outcome instanceof Outcome.Ok) {
              standbys.add(learner.id());
              awaitOthers();
            }
            boolean suitable =
                Mark.of(learner).mayVote() && MemberKind.in(outcome).maySucceed(kinds.own());
            if (!suitable && ++unsuitable[0] == learners.size() && elapsedNanos < PAUSE_NANOS) {
              timers.set(Timer.RESIGN, 0);
            }
          });
    }
  }

  private void onTimer(Timer timer) {
    switch (timer) {
      case RESIGN -> askLeader();
      case GIVE_UP -> finish(Ending.TIMED_OUT);
      case WARN -> {
        RaftStatus raft = group.runningRaft();
        if (raft != null && isPresent(self) && !raft.configuration().decides(this::isPresent)) {
          host.trace(
              new VotersTrace.MajorityLeft(
                  "the store has lost its majority" + remedy(raft) + TAKE_OVER));
        }
      }
    }
  }

  private void askLeader() {
    RaftStatus raft = group.runningRaft();
    // A leader stays until the other replicas have its log, or until Raft makes it step down.
    if (!resigning
        || raft == null
        || (raft.role() != Role.LEADER && !raft.configuration().decides(this::isPresent))) {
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
    List<NodeId> expected =
        standbys.stream()
            .filter(id -> host.nowNanos() < expectsUntilNanos)
            .filter(id -> stays(id) && !raft.configuration().votes(id))
            .toList();
    ByteBuffer body = ByteBuffer.allocate(expected.size() * ID_BYTES);
    expected.forEach(id -> body.putLong(id.high()).putLong(id.low()));
    host.call(
        leader,
        RESIGN,
        body.array(),
        RESIGN_NANOS,
        outcome -> {
          if (isFinal(outcome)) {
            boolean ends = outcome instanceof Outcome.Ok(byte[] answer) && answer.length > 0;
            finish(ends ? Ending.ENDS_MAJORITY : Ending.PLAIN);
            return;
          }
          if (outcome instanceof Outcome.Rejected it && it.code() == ErrorCode.CONFLICT) {
            awaitOthers();
          }
          timers.set(Timer.RESIGN, RETRY_NANOS);
        });
  }

  private void finish() {
    finish(Ending.PLAIN);
  }

  private void finish(Ending ending) {
    RaftStatus raft = resigning ? group.runningRaft() : null;
    resigning = false;
    if (raft == null) {
      return;
    }
    onLeaving(self);
    // Otherwise a new leader could count on this node when it decides on another's resignation.
    tellVoters(LEAVING);
    Configuration voters = raft.configuration();
    boolean ends =
        ending == Ending.ENDS_MAJORITY
            || (hadMajority && voters.votes(self) && !voters.decides(this::isPresent));
    List<Member> others = host.members().stream().filter(it -> isPresent(it.id())).toList();
    if (!ends || others.isEmpty()) {
      return;
    }
    List<String> unmarked =
        others.stream()
            .filter(it -> autopilot != null && stays(it.id()) && Mark.of(it) == Mark.NONE)
            .filter(it -> !voters.votes(it.id()) || isAdded(it.id()))
            .map(Member::name)
            .toList();
    String detail =
        "this departure ends the store's majority"
            + (ending == Ending.TIMED_OUT ? ", and other replicas may lack the last writes" : "")
            + remedy(raft);
    host.trace(
        unmarked.isEmpty()
            ? new VotersTrace.MajorityEnds(detail)
            : new VotersTrace.MajorityEndsBesideOthers(
                "%s%s; %s would have taken over with %s"
                    .formatted(detail, TAKE_OVER, Risk.list(unmarked), Risk.OPTION)));
  }

  /// Whether the voter is not a founder.
  private boolean isAdded(NodeId voter) {
    return autopilot != null
        && !autopilot.seniority().founders(autopilot.founderCount()).contains(voter);
  }

  private void tellVoters(String subject) {
    RaftStatus raft = autopilot == null ? null : group.runningRaft();
    if (raft != null && (raft.configuration().votes(self) || mark().mayVote())) {
      raft.configuration().all().stream()
          .filter(id -> !id.equals(self) && isPresent(id))
          .forEach(id -> host.tell(id, subject, kinds.own().encode()));
    }
  }

  private String remedy(RaftStatus raft) {
    return raft.configuration().all().stream()
        .filter(id -> !isPresent(id))
        .map(observe(raft)::nameOf)
        .sorted()
        .collect(
            Collectors.joining(
                ", ", ": keep the data of ", ", and start them again to resume writes"));
  }
}
