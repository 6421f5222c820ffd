package dev.dcore.kernel.internal.store.client;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.base.Protocol;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.limits.Admission;
import dev.dcore.kernel.internal.base.limits.BackoffPolicy;
import dev.dcore.kernel.internal.base.limits.CongestionWindow;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.client.ClientOperation.Kind;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.SessionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The client of a replicated state machine, on a node with or without a replica. It finds the
/// leader and retries unanswered requests (Ongaro's dissertation, section 6.2). Retries are safe
/// because queries change nothing, and `Sessions` deduplicates commands by their sequence number.
///
/// ```text
/// command --> unnumbered --(session, window)--+
///                                             v
/// query ---------------------------> route: queued --> in flight --> completed
///                                             ^            |
///                                             +--- retry --+
/// ```
///
/// A command is *unnumbered* until it gets a sequence number, which needs an open session with room
/// in its window. A *route* (`ClientRoute`) is the send queue for one destination, and a *call* is
/// one attempt.
///
/// Commands take effect in the order in which they were submitted. They are sent in that order, to
/// one node at a time, and each names its predecessor in flight ([ClientCall.WriteAfter]). When one
/// is refused or lost, the leader therefore rejects the later ones, and the client resends them all
/// in order, as in go-back-N.
///
/// An operation that would be answered too late is refused before it is sent ([Admission]). A
/// command that was sent and not answered in time is [Outcome.Indeterminate]. Confined to its
/// node's loop.
public final class Client implements Protocol<ClientInput, ClientEffect> {
  /// The maximum number of commands and queries in flight. Further ones are refused.
  public static final int OPERATIONS_MAX = 1 << 18;

  /// The prefix of the error message for writes that are blocked by the quorum policy. A quorum
  /// policy requires certain voters in addition to a majority, so nothing can commit while those
  /// voters are unreachable.
  public static final String WRITES_WAIT = "writes wait: ";

  /// The size of the session's window: the maximum distance from the oldest incomplete sequence
  /// number to the newest. It is less than the number of results that a session retains for
  /// deduplication.
  private static final int WINDOW_MAX = 2_048;

  /// The maximum number of calls in flight. It is less than the capacity of the stream to the
  /// leader.
  static final int CALLS_MAX = 4_096;

  /// The maximum total size of the calls in flight. The expected replies are included if they are
  /// large.
  private static final long CALLS_BYTES_MAX = 8L << 20;

  /// The reply size above which expected replies count towards [#CALLS_BYTES_MAX]. A leader can
  /// send an initial window of smaller replies within [#CALL_TIMEOUT_NANOS].
  private static final int LARGE_ANSWER_BYTES = 16 << 10;

  /// The time after which an unanswered call is retransmitted. It is longer than a sync on a slow
  /// disk, but short enough for interactive use. If the election timeout is longer, that is used
  /// instead.
  private static final long CALL_TIMEOUT_NANOS = Duration.ofMillis(2_500).toNanos();

  /// The backoff between attempts while no leader is known. The delay grows after each pass over
  /// all nodes. It starts short because a leader whose process has exited is replaced within tens
  /// of milliseconds.
  private static final BackoffPolicy BACKOFF =
      new BackoffPolicy(Duration.ofMillis(4).toNanos(), Duration.ofMillis(50).toNanos());

  /// After this many redirects the client backs off, because nodes may redirect to each other.
  private static final int REDIRECTS_MAX = 3;

  private static final Comparator<ClientOperation> BY_DEADLINE =
      (one, other) ->
          one.deadlineNanos == other.deadlineNanos
              ? Long.compare(one.id, other.id)
              : Long.compare(one.deadlineNanos, other.deadlineNanos);

  private static final byte[] NO_BYTES = {};

  private static final Outcome SHED = new Outcome.Rejected(ErrorCode.OVERLOADED, Admission.REFUSAL);
  private static final Refusal WITHDRAWN =
      new Refusal(ErrorCode.TIMEOUT, "the caller has stopped waiting");

  private final boolean hasReplica;
  private final long callTimeoutNanos;
  private final Choice entropy;
  private final LongSupplier callIds;
  private final Predicate<ClientOperation> maySendNow = this::maySendNow;

  /// Every operation that a caller is waiting for.
  private final TreeSet<ClientOperation> byDeadline = new TreeSet<>(BY_DEADLINE);

  private final Map<Long, ClientOperation> byTicket = new LinkedHashMap<>();
  private final CongestionWindow congestion = new CongestionWindow(WINDOW_MAX);
  private final ClientBacklog commandBacklog = new ClientBacklog();
  private final ClientBacklog queryBacklog = new ClientBacklog();

  /// The operations in flight by call id, in the order in which they were sent. A call does not
  /// time out before the earlier ones have.
  private final LinkedHashMap<Long, ClientOperation> byCall = new LinkedHashMap<>();

  /// The sum of `callBytes` over [#byCall].
  private long callsBytes;

  /// An estimate of the next reply's size. It jumps up to the size of a larger reply, and decays by
  /// at most half with each smaller one.
  private int answerBytes;

  /// The commands that have a sequence number but no outcome, in ascending order. All belong to one
  /// session: a new session is opened only when this is empty.
  private final LinkedHashMap<Long, ClientOperation> commands = new LinkedHashMap<>();

  /// The [#commands] that are in flight, in ascending order and all at the same node.
  private final LinkedHashSet<ClientOperation> sent = new LinkedHashSet<>();

  /// None of the [#sent] commands times out before this time.
  private long commandsDeadlineNanos = Long.MIN_VALUE;

  /// The commands that wait for a session, or for room in its window.
  private final TreeSet<ClientOperation> unnumbered = new TreeSet<>(ClientOperation.OLDEST_FIRST);

  private final ClientRoute toLeader = new ClientRoute();

  /// Follower reads, which this node's replica serves once it has reached the leader's read index.
  private final ClientRoute toFollower = new ClientRoute();

  /// Stale reads of this node's replica.
  private final ClientRoute toLocalState = new ClientRoute();

  /// Maps each replica that has reported [ClientReply.Stopped] to its reason. The key [NodeId#NONE]
  /// stands for this node's replica.
  private final Map<NodeId, Refusal> stopped = new LinkedHashMap<>();

  private List<NodeId> nodes = List.of();

  /// The presumed leader, or [NodeId#NONE]. A wrong guess costs only a redirect or a timeout.
  private NodeId leader = NodeId.NONE;

  /// The round-robin index into [#nodes], used while no leader is known.
  private int nextNode;

  /// The redirects since a leader last answered.
  private int redirects;

  /// [SessionId#NONE] until a session is open, and again after it has expired.
  private SessionId session = SessionId.NONE;

  /// The request that opens a session, until it succeeds or is no longer needed.
  private @Nullable ClientOperation openSessionRequest;

  /// Identifies the sessions that the attempts of [#openSessionRequest] open.
  private long sessionNonce;

  /// The request that closes the session, held back until all [#commands] are complete.
  private @Nullable ClientOperation closeSessionRequest;

  private boolean closed;

  /// The highest sequence number assigned in this session.
  private long lastSequence;

  private long lastOperationId;

  /// The time of the pending [ClientEffect.WakeAt], or `Long.MAX_VALUE`.
  private long wakeAtNanos = Long.MAX_VALUE;

  private long nowNanos;

  /// Creates a client whose call timeout is at least the election timeout, because a leader may
  /// stall for that long.
  ///
  /// @param electionNanos the Raft group's election timeout
  public Client(boolean hasReplica, Choices choices, LongSupplier callIds, long electionNanos) {
    this.hasReplica = hasReplica;
    this.callTimeoutNanos = Math.max(CALL_TIMEOUT_NANOS, electionNanos);
    this.callIds = callIds;
    this.entropy = choices.choice("client");
    this.nextNode = entropy.below(1 << 20);
  }

  @Override
  public void step(long now, ClientInput input, Effects<ClientEffect> effects) {
    nowNanos = now;
    onInput(input, null, effects);
    sendAll(effects);
    scheduleWake(effects);
  }

  /// Drops an operation whose caller has left. One that is in flight keeps its place in the window
  /// until the reply, but is not retried.
  public void withdraw(long now, long ticket, Effects<ClientEffect> effects) {
    nowNanos = now;
    ClientOperation operation = byTicket.get(ticket);
    if (operation != null) {
      operation.leftAfterNanos = now - operation.submittedNanos;
      if (!byCall.containsKey(operation.call)) {
        complete(operation, failed(operation, operation.maybeExecuted, WITHDRAWN), effects);
        sendAll(effects);
        scheduleWake(effects);
      }
    }
  }

  private void onInput(ClientInput input, byte @Nullable [] guard, Effects<ClientEffect> effects) {
    switch (input) {
      case ClientInput.Guarded guarded -> onInput(guarded.request(), guarded.guard(), effects);
      case ClientInput.Nodes(List<NodeId> known) -> nodes = known;
      case ClientInput.Leader(NodeId newLeader) -> {
        leader = newLeader;
        if (!newLeader.equals(NodeId.NONE)) {
          stopped.remove(NodeId.NONE); // Only a running replica learns of a leader.
          toLeader.onAnswered();
          toFollower.onAnswered();
          if (!sent.isEmpty() && !sent.getFirst().target.equals(newLeader)) {
            requeueSentCommands();
          }
        }
      }
      case ClientInput.Submit(long ticket, byte[] command, long timeout, Fence fence) -> {
        ClientOperation operation =
            operation(ticket, Kind.COMMAND, ReadLevel.LINEARIZABLE, command, timeout);
        operation.fence = fence;
        onNew(operation, guard, effects);
      }
      case ClientInput.Ask(long ticket, byte[] query, ReadLevel level, long timeout) ->
          onNew(operation(ticket, Kind.QUERY, level, query, timeout), guard, effects);
      case ClientInput.AskLeader(long ticket, byte[] question, long timeout) ->
          onNew(
              operation(ticket, Kind.LEADER_QUERY, ReadLevel.LINEARIZABLE, question, timeout),
              guard,
              effects);
      case ClientInput.Close(long ticket, long timeout) -> onClose(ticket, timeout, effects);
      case ClientInput.Replied(long call, NodeId from, ClientReply reply) -> {
        ClientOperation operation = byCall.get(call);
        if (operation != null && operation.target.equals(from)) {
          onReply(operation, reply, effects);
        } else {
          onLateReply(from, reply, effects);
        }
      }
      case ClientInput.Lost(NodeId node) -> {
        ClientReply unknown = new ClientReply.Indeterminate("the connection was lost");
        List<ClientOperation> lost = new ArrayList<>(byCall.values());
        lost.removeIf(each -> !each.target.equals(node));
        lost.forEach(each -> onReply(each, unknown, effects));
      }
      case ClientInput.Wake _ -> {
        wakeAtNanos = Long.MAX_VALUE;
        handleTimeouts(effects);
      }
    }
  }

  private ClientOperation operation(
      long ticket, Kind kind, ReadLevel level, byte[] body, long timeoutNanos) {
    long deadline =
        timeoutNanos >= Long.MAX_VALUE - nowNanos ? Long.MAX_VALUE : nowNanos + timeoutNanos;
    ClientRoute route = routeOf(level);
    return new ClientOperation(
        ++lastOperationId, ticket, kind, level, route, body, nowNanos, deadline);
  }

  private void onNew(
      ClientOperation operation, byte @Nullable [] guard, Effects<ClientEffect> effects) {
    operation.guard = guard;
    ClientBacklog backlog = operation.isCommand() ? commandBacklog : queryBacklog;
    if (byDeadline.size() >= OPERATIONS_MAX) {
      String reason = OPERATIONS_MAX + " operations are in progress";
      effects.add(
          new ClientEffect.Completed(
              operation.ticket, new Outcome.Rejected(ErrorCode.OVERLOADED, reason)));
    } else if (closed && operation.isCommand()) {
      Outcome leaving = new Outcome.Rejected(ErrorCode.UNAVAILABLE, "this node is leaving");
      effects.add(new ClientEffect.Completed(operation.ticket, leaving));
    } else if (!backlog.admits(nowNanos, operation)) {
      effects.add(new ClientEffect.Completed(operation.ticket, SHED));
    } else {
      operation.backlog = backlog;
      backlog.pending++;
      byTicket.put(operation.ticket, operation);
      byDeadline.add(operation);
      if (operation.isCommand()) {
        unnumbered.add(operation);
      } else {
        operation.route.add(operation);
      }
    }
  }

  /// Closing the session also deletes its records from the replicated state.
  private void onClose(long ticket, long timeoutNanos, Effects<ClientEffect> effects) {
    closed = true;
    if (session.equals(SessionId.NONE)) {
      effects.add(new ClientEffect.Completed(ticket, new Outcome.Ok(NO_BYTES)));
      return;
    }
    closeSessionRequest =
        operation(ticket, Kind.CLOSE_SESSION, ReadLevel.LINEARIZABLE, NO_BYTES, timeoutNanos);
    closeSessionRequest.session = session;
    byDeadline.add(closeSessionRequest);
  }

  // --------------------------------------------------------------------------------------- sending

  private void sendAll(Effects<ClientEffect> effects) {
    assignSequences(effects);
    if (closeSessionRequest != null && commands.isEmpty()) {
      toLeader.add(closeSessionRequest);
      closeSessionRequest = null;
    }
    send(toLeader, effects);
    send(toFollower, effects);
    send(toLocalState, effects);
  }

  /// Gives waiting commands their sequence numbers, as far as the session's window allows.
  private void assignSequences(Effects<ClientEffect> effects) {
    if (unnumbered.isEmpty()) {
      return;
    }
    if (session.equals(SessionId.NONE)) {
      if (commands.isEmpty()) { // An expired session's commands must complete first.
        openSession();
      }
      return;
    }
    while (!unnumbered.isEmpty() && lastSequence + 1 - firstIncomplete() < WINDOW_MAX) {
      ClientOperation next = unnumbered.removeFirst();
      if (dropIfLate(next, effects)) {
        continue; // A number would use up a place in the window.
      }
      next.session = session;
      next.sequence = ++lastSequence;
      commands.put(next.sequence, next);
      toLeader.add(next);
    }
  }

  /// Queues a command for the next session. This is safe only if the command certainly was not
  /// executed in the expired session.
  private void resubmitInNewSession(ClientOperation command) {
    commands.remove(command.sequence);
    command.sequence = 0;
    unnumbered.add(command);
  }

  private long firstIncomplete() {
    Map.Entry<Long, ClientOperation> first = commands.firstEntry();
    return first == null ? lastSequence + 1 : first.getKey();
  }

  private void openSession() {
    if (openSessionRequest == null) {
      sessionNonce = entropy.bits();
      openSessionRequest =
          operation(0, Kind.OPEN_SESSION, ReadLevel.LINEARIZABLE, NO_BYTES, Long.MAX_VALUE);
      toLeader.add(openSessionRequest);
    }
  }

  private void send(ClientRoute route, Effects<ClientEffect> effects) {
    while (byCall.isEmpty() || (byCall.size() < CALLS_MAX && callsBytes < CALLS_BYTES_MAX)) {
      ClientOperation next = route.next(nowNanos, maySendNow);
      if (next == null) {
        return;
      }
      if (next == openSessionRequest && unnumbered.isEmpty()) {
        openSessionRequest = null;
      } else if (dropIfLate(next, effects)) {
        assignSequences(effects);
      } else {
        route.onSent(nowNanos, next);
        call(next, effects);
      }
    }
  }

  /// Fails a queued operation whose caller would not get the reply, and returns whether it did.
  private boolean dropIfLate(ClientOperation operation, Effects<ClientEffect> effects) {
    if (operation.leftAfterNanos >= 0) {
      complete(operation, failed(operation, operation.maybeExecuted, WITHDRAWN), effects);
    } else if (operation.deadlineNanos < nowNanos) {
      expire(operation, effects);
    } else if (operation.backlog != null && !operation.backlog.maySend(nowNanos, operation)) {
      complete(operation, SHED, effects);
    } else {
      return false;
    }
    return true;
  }

  /// Returns whether a command can be sent now without breaking the submission order. All commands
  /// in flight must be older than this one, and addressed to the current leader. A retry therefore
  /// waits until the leader has rejected the newer commands in flight, and then all of them are
  /// resent in order.
  private boolean maySendNow(ClientOperation command) {
    return sent.isEmpty()
        || (congestion.hasRoom(sent.size())
            && sent.getLast().id < command.id
            && sent.getLast().target.equals(leader));
  }

  private void call(ClientOperation operation, Effects<ClientEffect> effects) {
    operation.call = callIds.getAsLong();
    operation.callDeadlineNanos = nowNanos + callTimeoutNanos;
    operation.target = chooseTarget(operation);
    byCall.put(operation.call, operation);
    operation.callBytes =
        operation.body.length
            + operation.fence.bytes()
            + (answerBytes > LARGE_ANSWER_BYTES ? answerBytes : 0);
    callsBytes += operation.callBytes;
    if (operation.backlog != null) {
      operation.backlog.inFlight++;
    }
    byte[] guard = operation.guard;
    ClientCall call =
        guard == null ? callOf(operation) : new ClientCall.Guarded(guard, callOf(operation));
    effects.add(new ClientEffect.Call(operation.call, operation.target, call));
    if (operation.isCommand()) {
      congestion.onSent(nowNanos, sent.size());
      sent.add(operation);
    }
  }

  /// Ends the operation's current call, so that a late reply is ignored.
  private void endCall(ClientOperation operation) {
    if (byCall.remove(operation.call, operation)) {
      callsBytes -= operation.callBytes;
      sent.remove(operation);
      operation.route.onCallEnded(operation);
      if (operation.backlog != null) {
        operation.backlog.inFlight--;
      }
    }
  }

  /// Abandons the calls of all commands in flight, and queues the commands to be sent again.
  private void requeueSentCommands() {
    for (ClientOperation each : List.copyOf(sent)) {
      endCall(each);
      each.maybeExecuted = true;
      toLeader.remove(each);
      toLeader.add(each);
    }
  }

  private ClientCall callOf(ClientOperation operation) {
    return switch (operation.kind) {
      case OPEN_SESSION -> new ClientCall.Write(new Operation.OpenSession(sessionNonce));
      case CLOSE_SESSION -> new ClientCall.Write(new Operation.CloseSession(operation.session));
      case LEADER_QUERY -> new ClientCall.AskLeader(operation.body);
      case QUERY -> new ClientCall.Query(operation.body, operation.level != ReadLevel.LOCAL);
      case COMMAND -> {
        Operation.Execute execute =
            new Operation.Execute(
                operation.session,
                operation.sequence,
                firstIncomplete(),
                operation.body,
                operation.fence);
        yield sent.isEmpty()
            ? new ClientCall.Write(execute)
            : new ClientCall.WriteAfter(execute, sent.getLast().sequence);
      }
    };
  }

  /// Chooses the route for a read level. If this node's replica has stopped, it serves only local
  /// reads, so follower reads go to the leader.
  private ClientRoute routeOf(ReadLevel level) {
    return switch (level) {
      case LINEARIZABLE -> toLeader;
      case FOLLOWER -> hasReplica && !stopped.containsKey(NodeId.NONE) ? toFollower : toLeader;
      case LOCAL -> hasReplica ? toLocalState : toLeader;
    };
  }

  private NodeId chooseTarget(ClientOperation operation) {
    if (operation.route != toLeader) {
      return NodeId.NONE;
    }
    if (!leader.equals(NodeId.NONE)) {
      return leader;
    }
    return nodes.isEmpty() ? NodeId.NONE : nodes.get(Math.floorMod(nextNode++, nodes.size()));
  }

  // --------------------------------------------------------------------------------------- replies

  private void onReply(
      ClientOperation operation, ClientReply reply, Effects<ClientEffect> effects) {
    endCall(operation);
    trackStopped(operation.target, reply);
    switch (reply) {
      case ClientReply.Written(Applied applied) -> {
        onAnswered(operation);
        onWritten(operation, applied, effects);
      }
      case ClientReply.Answered(long _, byte[] result) -> {
        onAnswered(operation);
        onResult(operation, result, effects);
      }
      case ClientReply.Rejected _ -> {
        onAnswered(operation);
        // An earlier attempt may have been executed, even though this one was refused.
        complete(operation, failed(operation, operation.maybeExecuted, reply.refusal()), effects);
      }
      case ClientReply.NotLeader(var _, String _, NodeId hint) -> {
        if (operation == openSessionRequest && reply.refusal().code() == ErrorCode.UNAVAILABLE) {
          // The commands that are waiting for this session would be refused for the same reason, so
          // fail them now.
          while (!unnumbered.isEmpty()) {
            complete(unnumbered.getFirst(), Outcome.failed(reply.refusal()), effects);
          }
        }
        boolean backsOff = hint.equals(NodeId.NONE) || ++redirects % REDIRECTS_MAX == 0;
        retry(operation, hint, reply.refusal(), backsOff ? backoffNanos(operation) : 0);
      }
      case ClientReply.Stopped(var _, String _, boolean everywhere) -> {
        if (operation.route == toLocalState) {
          complete(operation, Outcome.failed(reply.refusal()), effects);
        } else {
          onStopped(operation, everywhere, effects);
        }
      }
      case ClientReply.Indeterminate _ -> {
        operation.maybeExecuted = true;
        retry(operation, NodeId.NONE, Refusal.NONE, backoffNanos(operation));
      }
    }
  }

  /// Takes a session from any attempt to open it. The leader lets the retry of a command wait for
  /// the first attempt's entry, but it logs each of these requests again. On disks that are slower
  /// than the call timeout, no attempt would therefore be answered in time.
  private void onLateReply(NodeId from, ClientReply reply, Effects<ClientEffect> effects) {
    ClientOperation request = openSessionRequest;
    if (request != null
        && reply instanceof ClientReply.Written(Applied.Opened(long _, SessionId opened))
        && opened.nonce() == sessionNonce) {
      request.route.remove(request);
      request.target = from;
      onReply(request, reply, effects);
    }
  }

  private void onWritten(
      ClientOperation operation, Applied applied, Effects<ClientEffect> effects) {
    switch (applied) {
      case Applied.Executed(long _, byte[] result, var _) -> onResult(operation, result, effects);
      case Applied.Repeated(long _, byte[] result) -> onResult(operation, result, effects);
      case Applied.Closed _, Applied.Ticked _ ->
          complete(operation, new Outcome.Ok(new byte[0]), effects);
      case Applied.Rejected(long _, Applied.Rejection reason) ->
          onRefused(operation, reason, effects);
      case Applied.Opened(long _, SessionId opened) -> {
        if (operation == openSessionRequest) {
          openSessionRequest = null;
          session = opened;
          lastSequence = 0;
        }
      }
    }
  }

  private void onResult(ClientOperation operation, byte[] result, Effects<ClientEffect> effects) {
    answerBytes = Math.max(result.length, answerBytes / 2);
    complete(operation, new Outcome.Ok(result), effects);
  }

  /// Returns the outcome of a failed operation. A command that may have been executed is reported
  /// as indeterminate, never as rejected.
  private static Outcome failed(
      ClientOperation operation, boolean mayHaveExecuted, Refusal refusal) {
    return mayHaveExecuted && operation.isCommand()
        ? new Outcome.Indeterminate(refusal.sentence())
        : Outcome.failed(refusal);
  }

  private void onAnswered(ClientOperation operation) {
    operation.route.onAnswered();
    if (operation.backlog != null) {
      operation.backlog.onAnswered(nowNanos, operation);
    }
    long sentNanos = operation.callDeadlineNanos - callTimeoutNanos;
    if (operation.isCommand()) {
      congestion.onAnswered(nowNanos, sentNanos);
    } else if (operation.isQuery()) {
      operation.route.queryWindow().onAnswered(nowNanos, sentNanos);
    }
    // Followers also answer queries, so a reply to a query must not replace a known leader.
    boolean assumeLeader = operation.kind != Kind.QUERY || leader.equals(NodeId.NONE);
    if (operation.route == toLeader && assumeLeader) {
      leader = operation.target;
      redirects = 0;
    }
    if (operation.isCommand() && !sent.isEmpty() && sent.getFirst().call > operation.call) {
      // The leader is making progress, so the later commands are probably queued rather than lost.
      // Restart their timer, as TCP does.
      commandsDeadlineNanos = nowNanos + callTimeoutNanos;
    }
  }

  /// Queues the operation for another attempt, and updates the presumed leader and the backoff. The
  /// update is skipped if another call has already reported the same outage.
  ///
  /// @param hint the node that may be the leader, or [NodeId#NONE]
  private void retry(ClientOperation operation, NodeId hint, Refusal reason, long backoffNanos) {
    ClientRoute route = operation.route;
    if (!route.reflectsCurrentState(operation)) {
      route.add(operation);
      return;
    }
    leader = route == toLeader ? hint : leader;
    route.onUnanswered(operation, reason, nowNanos + backoffNanos);
  }

  private long backoffNanos(ClientOperation operation) {
    return BACKOFF.pauseNanos(operation.route.failures() / Math.max(1, nodes.size()), nowNanos);
  }

  private void onStopped(
      ClientOperation operation, boolean everywhere, Effects<ClientEffect> effects) {
    if (operation.route == toFollower) {
      toFollower.moveTo(toLeader);
      toLeader.add(operation);
    } else {
      operation.maybeExecuted |= everywhere;
      retry(operation, NodeId.NONE, Refusal.NONE, backoffNanos(operation));
    }
    long stoppedNodes = nodes.stream().filter(stopped::containsKey).count();
    if (everywhere || 2 * stoppedNodes > nodes.size()) {
      failAll(effects);
    }
  }

  /// Fails all operations except local reads. Called when a majority of the replicas has stopped.
  /// They may stay stopped for long, so the callers get the reason at once.
  private void failAll(Effects<ClientEffect> effects) {
    Refusal reason = stoppedRefusal();
    stopped.clear();
    for (ClientOperation each : List.copyOf(byDeadline)) {
      if (each.route != toLocalState) {
        complete(each, failed(each, mayHaveExecuted(each), reason), effects);
      }
    }
  }

  /// Combines the refusals of all stopped replicas. It is empty if there are none.
  private Refusal stoppedRefusal() {
    boolean full =
        stopped.values().stream().allMatch(refusal -> refusal.code() == ErrorCode.STORE_FULL);
    List<String> messages = stopped.values().stream().map(Refusal::sentence).distinct().toList();
    return new Refusal(
        full ? ErrorCode.STORE_FULL : ErrorCode.FAILED_PRECONDITION, String.join("; ", messages));
  }

  private void onRefused(
      ClientOperation operation, Applied.Rejection reason, Effects<ClientEffect> effects) {
    switch (reason) {
      case WINDOW_FULL -> toLeader.add(operation);
      case OVER_QUOTA ->
          complete(
              operation,
              Outcome.failed(
                  new Refusal(ErrorCode.STORE_FULL, "a quota has no room for this write")),
              effects);
      // The session has no result of an earlier attempt, and every later one fails too.
      case LOCK_LOST -> complete(operation, Outcome.failed(Fence.LOST), effects);
      case STALE_SEQUENCE -> completeIndeterminate(operation, "the session has expired", effects);
      case RESULT_FORGOTTEN ->
          completeIndeterminate(
              operation, "it was applied, but its result is no longer kept", effects);
      case UNKNOWN_SESSION -> {
        session = SessionId.NONE;
        if (!operation.maybeExecuted && !closed) {
          resubmitInNewSession(operation);
        } else {
          completeIndeterminate(operation, "the session has expired", effects);
        }
      }
    }
  }

  private void completeIndeterminate(
      ClientOperation operation, String reason, Effects<ClientEffect> effects) {
    complete(operation, new Outcome.Indeterminate(reason), effects);
  }

  private void trackStopped(NodeId target, ClientReply reply) {
    if (reply instanceof ClientReply.Stopped) {
      stopped.put(target, reply.refusal());
    } else if (reply instanceof ClientReply.Written || reply instanceof ClientReply.Answered) {
      // The call succeeded, so a majority is working and the stopped remote replicas no longer
      // matter. The local replica (NONE) stays marked as stopped unless it sent this reply.
      stopped.keySet().removeIf(node -> !node.equals(NodeId.NONE) || target.equals(node));
    } else {
      stopped.remove(target);
    }
  }

  // ------------------------------------------------------------------------------------------ time

  private void handleTimeouts(Effects<ClientEffect> effects) {
    while (!byDeadline.isEmpty() && byDeadline.first().deadlineNanos <= nowNanos) {
      expire(byDeadline.first(), effects);
    }
    List<ClientOperation> timedOut = new ArrayList<>();
    for (ClientOperation each : byCall.values()) {
      if (callDeadlineNanos(each) > nowNanos) {
        break;
      }
      timedOut.add(each);
    }
    for (ClientOperation each : timedOut) {
      if (each.isQuery() && each.route.reflectsCurrentState(each)) {
        each.route.queryWindow().onTimedOut();
      }
      endCall(each);
      each.maybeExecuted = true;
      retry(each, NodeId.NONE, Refusal.NONE, 0);
    }
    if (timedOut.stream().anyMatch(ClientOperation::isCommand)) {
      congestion.onTimedOut();
      requeueSentCommands();
    }
  }

  private long callDeadlineNanos(ClientOperation operation) {
    return operation.isCommand()
        ? Math.max(operation.callDeadlineNanos, commandsDeadlineNanos)
        : operation.callDeadlineNanos;
  }

  private boolean mayHaveExecuted(ClientOperation operation) {
    return operation.maybeExecuted || byCall.containsKey(operation.call);
  }

  private void expire(ClientOperation operation, Effects<ClientEffect> effects) {
    ClientRoute route = operation.route;
    if (operation.backlog != null) {
      operation.backlog.onExpired(nowNanos, operation);
    }
    Refusal refusal = route == toLeader ? stoppedRefusal() : route.refusal();
    boolean causeKnown = route == toLocalState || route.isReachable() || !stopped.isEmpty();
    String reason =
        "no answer in time"
            + (refusal.isEmpty() ? "" : ": " + refusal.sentence())
            + (causeKnown ? "" : "; check that a majority of the voters is running and can vote");
    Refusal timeout = new Refusal(causeKnown ? ErrorCode.TIMEOUT : ErrorCode.UNAVAILABLE, reason);
    complete(operation, failed(operation, mayHaveExecuted(operation), timeout), effects);
  }

  private void complete(ClientOperation operation, Outcome outcome, Effects<ClientEffect> effects) {
    if (byDeadline.remove(operation) && operation.backlog != null) {
      operation.backlog.pending--;
      byTicket.remove(operation.ticket);
    }
    commands.remove(operation.sequence, operation);
    endCall(operation);
    operation.route.remove(operation);
    if (operation == closeSessionRequest) {
      closeSessionRequest = null;
    }
    if (operation.isCommand() && operation.sequence == 0) {
      unnumbered.remove(operation);
    }
    effects.add(new ClientEffect.Completed(operation.ticket, outcome));
  }

  private void scheduleWake(Effects<ClientEffect> effects) {
    long next = Math.min(toLeader.nextNanos(nowNanos), toFollower.nextNanos(nowNanos));
    next = Math.min(next, toLocalState.nextNanos(nowNanos));
    if (!byDeadline.isEmpty()) {
      next = Math.min(next, byDeadline.first().deadlineNanos);
    }
    Map.Entry<Long, ClientOperation> oldest = byCall.firstEntry();
    if (oldest != null) {
      next = Math.min(next, callDeadlineNanos(oldest.getValue()));
    }
    if (next < wakeAtNanos) {
      wakeAtNanos = next;
      effects.add(new ClientEffect.WakeAt(next));
    }
  }
}
