package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.Mark;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.raft.QuorumPolicy;
import dev.dcore.kernel.internal.raft.RaftStatus;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Timers;
import dev.dcore.kernel.transport.RecordCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Routes administrative changes (voters, quorum policy and leadership transfers) to the Raft
/// leader. It forwards them if another node leads, and waits through an election.
///
/// Invariant: a change is retried only if it is known to have had no effect. If the leader's answer
/// is lost, the outcome is reported as indeterminate.
final class GroupChanges {
  private static final String SUBJECT = "group-change";
  private static final String IN_PROGRESS = "group-change-in-progress";
  private static final long RETRY_NANOS = Duration.ofMillis(40).toNanos();

  /// How long a change waits for a leader to be elected, which is as long as a write waits. The
  /// wait is extended to four election timeouts if that is longer.
  private static final long LEADER_WAIT_NANOS = Duration.ofSeconds(10).toNanos();

  /// Timeout of a forwarded change. It is long because the leader answers only when a new voter has
  /// caught up. If the leader fails, the wait ends earlier.
  private static final long ANSWER_TIMEOUT_NANOS = Duration.ofDays(1).toNanos();

  /// The interval at which a forwarding node asks the leader whether the change is still in
  /// progress. If the leader's answer is lost on a broken stream, the forwarding node would not
  /// notice otherwise.
  private static final long POLL_NANOS = Duration.ofSeconds(3).toNanos();

  /// How long a forwarding node waits for the change to reach its own log.
  private static final long ARRIVAL_NANOS = Duration.ofSeconds(2).toNanos();

  /// Maximum number of times that a change is forwarded: from a client to a replica, and on to the
  /// leader. The limit ends loops between nodes that consider each other the leader.
  private static final int HOPS_MAX = 2;

  private static final int REPLACE = 1;
  private static final int CHANGE = 2;
  private static final int POLICY = 3;
  private static final int TRANSFER = 4;

  /// A change on the wire. `kind` is one of the four constants above.
  private record ChangeMessage(
      int kind, int hops, List<NodeId> add, List<NodeId> remove, String policy, boolean force) {}

  /// The leader's answer on the wire.
  ///
  /// @param failure the error message, or an empty string on success
  /// @param configuration the answering node's Raft configuration after the change
  private record Result(String failure, boolean indeterminate, byte[] configuration, int code) {}

  private static final RecordCodec<ChangeMessage> CHANGE_MESSAGE =
      RecordCodec.plain("forwarded change", ChangeMessage.class);
  private static final RecordCodec<Result> RESULT = RecordCodec.plain("result", Result.class);

  private record Change(
      GroupRequest request, int hops, long deadlineNanos, Consumer<GroupAnswer> answer) {
    void reject(ErrorCode code, String reason) {
      answer.accept(GroupAnswer.rejected(code, reason));
    }
  }

  /// A change that was sent to another node.
  private final class Forwarding {
    final Change change;
    final Member to;
    final Runnable poll = this::pollLeader;
    boolean ended;

    Forwarding(Change change, Member to) {
      this.change = change;
      this.to = to;
    }

    void end(Outcome outcome) {
      if (!ended) {
        ended = true;
        timers.cancel(poll);
        onOutcome(change, to, outcome);
      }
    }

    /// Asks the leader whether the change is still in progress, and fails the change if not.
    private void pollLeader() {
      timers.set(poll, POLL_NANOS);
      host.call(
          to.id(),
          IN_PROGRESS,
          new byte[0],
          POLL_NANOS,
          outcome -> {
            if (outcome instanceof Outcome.Ok(byte[] inProgress) && inProgress.length == 0) {
              end(new Outcome.Indeterminate("the reply from " + to.name() + " was lost"));
            }
          });
    }
  }

  private final Host host;
  private final long leaderWaitNanos;
  private final BiConsumer<GroupRequest, Consumer<GroupAnswer>> replica;
  private final Timers<Runnable> timers;

  /// The nodes that are waiting for this node to answer a forwarded change. A node appears once per
  /// pending change.
  private final List<NodeId> forwarders = new ArrayList<>();

  /// Creates the router, and registers its message handlers.
  ///
  /// @param replica a function that sends a request to the local replica. Status requests are
  ///   answered immediately
  GroupChanges(
      Host host, BiConsumer<GroupRequest, Consumer<GroupAnswer>> replica, long electionNanos) {
    this.leaderWaitNanos = Math.max(LEADER_WAIT_NANOS, 4 * electionNanos);
    this.host = host;
    this.replica = replica;
    this.timers = host.timers(Runnable::run);
    host.serve(SUBJECT, this::onForwarded);
    // The reply to a poll has one byte if the sender has a change in progress, and is empty
    // otherwise.
    host.serve(
        IN_PROGRESS,
        (from, _, answer) ->
            answer.accept(new Outcome.Ok(new byte[forwarders.contains(from) ? 1 : 0])));
  }

  static boolean isChange(GroupRequest request) {
    return request instanceof GroupRequest.Reconfigure
        || request instanceof GroupRequest.ChangeVoters
        || request instanceof GroupRequest.SetPolicy
        || request instanceof GroupRequest.TransferLeadership;
  }

  /// Submits a change, and calls `answer` exactly once with the outcome.
  void submit(GroupRequest request, Consumer<GroupAnswer> answer) {
    attempt(new Change(request, 0, host.nowNanos() + leaderWaitNanos, answer));
  }

  private void attempt(Change change) {
    replica.accept(new GroupRequest.AskStatus(), status -> route(change, status));
  }

  /// Returns a member that never votes, but to which the request would give a vote, or null.
  private @Nullable Member unfitVoter(GroupRequest request, RaftStatus raft) {
    ChangeMessage change = forwarded(request, 0);
    for (NodeId id : change.kind() == TRANSFER ? List.<NodeId>of() : change.add()) {
      Member member = host.member(id);
      if (member != null && !Mark.of(member).mayVote() && !raft.configuration().votes(id)) {
        return member;
      }
    }
    return null;
  }

  private void route(Change change, GroupAnswer local) {
    if (local instanceof GroupAnswer.Status status && status.stopped().isEmpty()) {
      RaftStatus raft = status.raft();
      Member unfit = unfitVoter(change.request(), raft);
      if (unfit != null) {
        String kind = unfit.temporary() ? "temporary member" : "member without a replica";
        String why = " is a " + kind + ", which never votes: restart it without that option";
        change.reject(ErrorCode.FAILED_PRECONDITION, unfit.name() + why);
        return;
      }
      if (raft.role() != Role.LEADER) {
        forward(change, raft.leader() == null ? NodeId.NONE : raft.leader());
        return;
      }
    } else if (local
        instanceof GroupAnswer.Replied(ClientReply.NotLeader(var _, var _, NodeId server))) {
      if (server.equals(NodeId.NONE)) {
        change.answer().accept(local);
      } else {
        forward(change, server);
      }
      return;
    }
    replica.accept(
        change.request(),
        answer -> {
          if (answer instanceof GroupAnswer.Replied(ClientReply.NotLeader _)) {
            retry(change);
          } else {
            change.answer().accept(answer);
          }
        });
  }

  private void retry(Change change) {
    if (host.nowNanos() < change.deadlineNanos()) {
      timers.set(() -> attempt(change), RETRY_NANOS);
    } else {
      change.reject(
          ErrorCode.UNAVAILABLE, "the store has no leader: start a majority of its voters");
    }
  }

  private void forward(Change change, NodeId to) {
    Member member = host.member(to);
    if (member == null || !member.state().participates() || change.hops() >= HOPS_MAX) {
      retry(change);
      return;
    }
    byte[] body = CHANGE_MESSAGE.encode(forwarded(change.request(), change.hops() + 1));
    Forwarding forwarding = new Forwarding(change, member);
    timers.set(forwarding.poll, POLL_NANOS);
    host.call(to, SUBJECT, body, ANSWER_TIMEOUT_NANOS, forwarding::end);
  }

  private void onOutcome(Change change, Member recipient, Outcome outcome) {
    switch (outcome) {
      case Outcome.Ok(byte[] body) -> onResult(change, body);
      case Outcome.Rejected rejected -> {
        String why =
            recipient.name()
                + " leads the store but rejected the forwarded change ("
                + rejected.reason();
        change.reject(rejected.code(), why + "): ask that agent, or upgrade it");
      }
      case Outcome.Indeterminate(String reason) ->
          change.answer().accept(indeterminate(reason + "; the change may still complete"));
    }
  }

  private void onResult(Change change, byte[] body) {
    Result result;
    try {
      result = RESULT.decode(body);
    } catch (MalformedFrame e) {
      change.answer().accept(indeterminate(e.reason()));
      return;
    }
    if (result.failure().isEmpty()) {
      awaitArrival(change, result.configuration(), host.nowNanos() + ARRIVAL_NANOS);
    } else if (result.indeterminate()) {
      change.answer().accept(indeterminate(result.failure()));
    } else {
      change.reject(Refusal.received(result.code(), result.failure()).code(), result.failure());
    }
  }

  /// Delays the answer until this node has the new configuration, so that the caller reads its own
  /// change.
  private void awaitArrival(Change change, byte[] configuration, long deadlineNanos) {
    withConfiguration(
        local -> {
          if (local.length == 0
              || Arrays.equals(local, configuration)
              || host.nowNanos() >= deadlineNanos) {
            change.answer().accept(new GroupAnswer.Done());
          } else {
            timers.set(() -> awaitArrival(change, configuration, deadlineNanos), RETRY_NANOS);
          }
        });
  }

  private void onForwarded(NodeId from, byte[] body, Consumer<Outcome> answer) {
    Change change;
    try {
      ChangeMessage forwarded = CHANGE_MESSAGE.decode(body);
      change =
          new Change(
              request(forwarded),
              forwarded.hops(),
              host.nowNanos() + leaderWaitNanos,
              done -> {
                forwarders.remove(from);
                withConfiguration(local -> answer.accept(result(done, local)));
              });
    } catch (MalformedFrame | IllegalArgumentException e) {
      answer.accept(new Outcome.Rejected(ErrorCode.UNSUPPORTED, String.valueOf(e.getMessage())));
      return;
    }
    forwarders.add(from);
    attempt(change);
  }

  /// Passes the local replica's encoded Raft configuration to `callback`, or an empty array if this
  /// node has no replica.
  private void withConfiguration(Consumer<byte[]> callback) {
    replica.accept(
        new GroupRequest.AskStatus(),
        answer ->
            callback.accept(
                answer instanceof GroupAnswer.Status status
                    ? status.raft().configuration().encode()
                    : new byte[0]));
  }

  private static Outcome result(GroupAnswer answer, byte[] configuration) {
    Result result =
        answer instanceof GroupAnswer.Replied(ClientReply reply)
            ? new Result(
                reply.reason(),
                reply instanceof ClientReply.Indeterminate,
                configuration,
                reply.refusal().number())
            : new Result("", false, configuration, 0);
    return new Outcome.Ok(RESULT.encode(result));
  }

  private static GroupAnswer indeterminate(String reason) {
    return new GroupAnswer.Replied(new ClientReply.Indeterminate(reason));
  }

  private static ChangeMessage forwarded(GroupRequest request, int hops) {
    List<NodeId> none = List.of();
    if (request instanceof GroupRequest.Reconfigure(var voters)) {
      return new ChangeMessage(REPLACE, hops, voters, none, "", false);
    }
    if (request instanceof GroupRequest.ChangeVoters(var add, var remove)) {
      return new ChangeMessage(CHANGE, hops, add, remove, "", false);
    }
    if (request instanceof GroupRequest.SetPolicy(QuorumPolicy policy, boolean force)) {
      return new ChangeMessage(POLICY, hops, none, none, policy.toString(), force);
    }
    NodeId to = ((GroupRequest.TransferLeadership) request).to();
    return new ChangeMessage(TRANSFER, hops, List.of(to), none, "", false);
  }

  private static GroupRequest request(ChangeMessage change) {
    List<NodeId> add = change.add();
    return switch (change.kind()) {
      case REPLACE -> new GroupRequest.Reconfigure(add);
      case CHANGE -> new GroupRequest.ChangeVoters(add, change.remove());
      case POLICY ->
          new GroupRequest.SetPolicy(QuorumPolicy.parse(change.policy()), change.force());
      case TRANSFER ->
          new GroupRequest.TransferLeadership(add.isEmpty() ? NodeId.NONE : add.getFirst());
      default -> throw new IllegalArgumentException("unknown kind of change");
    };
  }
}
