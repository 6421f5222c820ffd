package dev.dcore.kernel.node;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.consensus.RaftStatus;
import dev.dcore.kernel.consensus.Role;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.founding.VotePolicy;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.messaging.Outcome;
import dev.dcore.kernel.runtime.GroupAnswer;
import dev.dcore.kernel.runtime.GroupRequest;
import dev.dcore.kernel.runtime.RuntimeTrace;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Manages the Raft voters according to the [VotePolicy]. It is used if the store's initial voters
/// were discovered rather than configured. The leader promotes and demotes voters periodically. A
/// node that is about to leave first *resigns*: it asks the leader to demote it.
///
/// Invariant: only the leader decides on resignations, so concurrent ones are serialized. A leaving
/// node waits at most [#RESIGN_NANOS] for the decision.
final class AutomaticVoters {
  /// The message type of a resignation request. The node retries the request until the leader
  /// allows it to leave.
  private static final String RESIGN = "resign";

  /// The message type with which a node tells the voters that it is leaving, whether or not it was
  /// demoted.
  private static final String LEAVING = "resign-kept";

  /// How long a leaving node waits to be demoted: enough for an election and for concurrent
  /// resignations.
  private static final long RESIGN_NANOS = Duration.ofSeconds(3).toNanos();

  private static final long RETRY_NANOS = Duration.ofMillis(40).toNanos();

  /// After a former voter restarts, the policy runs at this shorter interval for the next
  /// [#EAGER_NANOS]. The aim is that during a rolling restart, each node becomes a voter again
  /// before the next one stops.
  private static final long EAGER_PERIOD_NANOS = Duration.ofMillis(500).toNanos();

  private static final long EAGER_NANOS = Duration.ofSeconds(30).toNanos();

  private enum Timer {
    CHOOSE,
    RESIGN,
    RESIGN_TIMEOUT
  }

  private final Host host;
  private final BiConsumer<GroupRequest, Consumer<GroupAnswer>> replica;
  private final Timers<Timer> timers;

  /// Members that are about to leave. The policy no longer counts them as present.
  private final Set<NodeId> leaving = new TreeSet<>();

  private @Nullable VotePolicy policy;
  private NodeId self = NodeId.NONE;
  private long eagerUntilNanos = Long.MIN_VALUE;
  private boolean resigning;

  AutomaticVoters(Host host, BiConsumer<GroupRequest, Consumer<GroupAnswer>> replica) {
    this.host = host;
    this.replica = replica;
    this.timers = host.timers(this::onTimer);
    host.serve(RESIGN, (from, _, answer) -> onResignRequest(from, answer));
    host.serve(LEAVING, (from, _, _) -> onLeaving(from));
  }

  void start(NodeId id, List<NodeId> initialVoters) {
    self = id;
    policy = new VotePolicy(initialVoters);
    timers.set(Timer.CHOOSE, 0);
  }

  void onMember(MemberEvent event) {
    switch (event.kind()) {
      case JOINED, DIED, LEFT, RESTARTED -> leaving.remove(event.member().id());
      case SUSPECTED, REFUTED, REVIVED, UPDATED, REAPED, REPLACED -> {}
    }
    if (policy != null && policy.isBack(event.member())) {
      if (host.nowNanos() >= eagerUntilNanos) {
        timers.set(Timer.CHOOSE, EAGER_PERIOD_NANOS);
      }
      eagerUntilNanos = host.nowNanos() + EAGER_NANOS;
    }
  }

  /// Begins to resign. The node may leave once [#resigning] is false.
  void resign() {
    if (policy != null && !resigning) {
      resigning = true;
      timers.set(Timer.RESIGN_TIMEOUT, RESIGN_NANOS);
      onTimer(Timer.RESIGN);
    }
  }

  boolean resigning() {
    return resigning;
  }

  private void onTimer(Timer timer) {
    VotePolicy votePolicy = policy;
    if (votePolicy == null || timer == Timer.RESIGN_TIMEOUT) {
      resigning = false;
      return;
    }
    replica.accept(
        new GroupRequest.AskStatus(),
        answer -> {
          if (!(answer instanceof GroupAnswer.Status status)) {
            resigning = false; // This node has no replica.
          } else if (timer == Timer.CHOOSE) {
            applyPolicy(votePolicy, status.raft());
          } else if (resigning) {
            resign(votePolicy, status.raft());
          }
        });
  }

  private void applyPolicy(VotePolicy votePolicy, RaftStatus raft) {
    boolean eager = host.nowNanos() < eagerUntilNanos;
    timers.set(Timer.CHOOSE, eager ? EAGER_PERIOD_NANOS : VotePolicy.PERIOD_NANOS);
    VotePolicy.Change change = votePolicy.next(host.nowNanos(), raft, host.members());
    if (change != null) {
      host.trace(
          new RuntimeTrace.VotersChosen(change.add().toString(), change.remove().toString()));
      replica.accept(new GroupRequest.ChangeVoters(change.add(), change.remove()), _ -> {});
    }
  }

  private void resign(VotePolicy votePolicy, RaftStatus raft) {
    NodeId leader = raft.leader();
    if (!votePolicy.mayResign(self, raft.configuration(), this::isPresent)) {
      resigning = false;
    } else if (leader == null) {
      timers.set(Timer.RESIGN, RETRY_NANOS);
    } else {
      host.call(leader, RESIGN, new byte[0], RESIGN_NANOS, outcome -> onResignReply(raft, outcome));
    }
  }

  private void onResignReply(RaftStatus raft, Outcome outcome) {
    if (outcome instanceof Outcome.Ok) {
      // Tell all voters that this node is leaving. Otherwise a new leader could still count it as
      // present when deciding on another node's resignation.
      raft.configuration().all().forEach(voter -> host.tell(voter, LEAVING, new byte[0]));
      resigning = false;
    } else if (outcome instanceof Outcome.Rejected rejected
        && rejected.code() == ErrorCode.UNSUPPORTED) {
      resigning = false; // The leader runs release 0.2, which has no resignations.
    } else {
      timers.set(Timer.RESIGN, RETRY_NANOS);
    }
  }

  private void onResignRequest(NodeId from, Consumer<Outcome> answer) {
    Consumer<Boolean> mayLeave =
        allowed ->
            answer.accept(
                allowed
                    ? new Outcome.Ok(new byte[0])
                    : new Outcome.Rejected(ErrorCode.UNAVAILABLE, "ask again"));
    replica.accept(
        new GroupRequest.AskStatus(),
        ownStatus -> {
          if (ownStatus instanceof GroupAnswer.Status status
              && status.raft().role() == Role.LEADER
              && !status.raft().configuration().joint()) {
            decide(from, status.raft(), mayLeave);
          } else {
            mayLeave.accept(false);
          }
        });
  }

  private void decide(NodeId from, RaftStatus raft, Consumer<Boolean> mayLeave) {
    List<NodeId> removed =
        policy == null ? List.of() : policy.resigning(from, raft.configuration(), this::isPresent);
    if (removed.isEmpty()) {
      onLeaving(from);
      mayLeave.accept(true);
    } else {
      replica.accept(
          new GroupRequest.ChangeVoters(List.of(), removed),
          answer -> mayLeave.accept(answer instanceof GroupAnswer.Done));
    }
  }

  private void onLeaving(NodeId member) {
    if (isPresent(member)) {
      leaving.add(member);
    }
  }

  private boolean isPresent(NodeId id) {
    Member member = host.member(id);
    return member != null && member.alive() && !leaving.contains(id);
  }
}
