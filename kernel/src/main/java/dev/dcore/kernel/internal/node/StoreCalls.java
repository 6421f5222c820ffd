package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.limits.RecentSum;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.ports.NodeConfig;
import dev.dcore.kernel.internal.replica.GroupOrigin;
import dev.dcore.kernel.internal.replica.Steps;
import dev.dcore.kernel.internal.replica.upstream.CallRelay;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.client.Client;
import dev.dcore.kernel.internal.store.client.ClientCall;
import dev.dcore.kernel.internal.store.client.ClientEffect;
import dev.dcore.kernel.internal.store.client.ClientInput;
import dev.dcore.kernel.internal.store.client.ClientMessage;
import dev.dcore.kernel.internal.store.client.ClientMessages;
import dev.dcore.kernel.internal.wire.Frame;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.transport.Address;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Carries the calls to the replicated store, in both directions. It runs this node's client, whose
/// calls go to the local replica or to other nodes, and passes the calls of other nodes to the
/// local replica ([GroupPart#toReplica]).
///
/// Invariant: every group has an identifying number, and calls and replies with another group's
/// number have no effect. They are turned into redirects, so that the client tries another node.
final class StoreCalls {
  /// A client without a replica ignores other Raft groups for this long after the last successful
  /// reply from its own group. After that it may switch groups. This is necessary because a store
  /// gets a new group number when it is restored from a backup.
  private static final long GROUP_PINNED_NANOS = Duration.ofSeconds(5).toNanos();

  private static final String OTHER_STORE = "it belongs to another replicated store";

  private final Loop loop;
  private final NodeConfig config;
  private final FrameRouter router;
  private final CallOutbox outbox;
  private final GroupPart group;
  private final GroupPeers peers;
  private final Choices choices;
  private final Steps steps;

  /// The address at which each node was last called. Dead nodes are called too, since they may be
  /// back.
  private final Map<NodeId, Address> calledAddresses = new LinkedHashMap<>();

  private final RecentSum shedCalls = new RecentSum();

  private @Nullable StoreClients client;

  /// Null until a member without a replica asks to use this node's.
  private @Nullable CallRelay relay;

  /// The number of the group that sent the client's last successful remote reply. [#servedNanos] is
  /// the time of that reply.
  private long servingGroup = GroupOrigin.UNKNOWN;

  private long servedNanos;

  /// The node that last served the client. A node without a replica redirects callers to it.
  private NodeId lastServer = NodeId.NONE;

  private @Nullable Address sharedReplyTo;

  StoreCalls(
      Loop loop,
      NodeConfig config,
      FrameRouter router,
      GroupPart group,
      GroupPeers peers,
      Choices choices,
      Steps steps) {
    this.loop = loop;
    this.config = config;
    this.router = router;
    this.outbox = new CallOutbox(router, config.settings().address());
    this.group = group;
    this.peers = peers;
    this.choices = choices;
    this.steps = steps;
    router.addStreams(ClientMessages.TABLE, (frame, _, message) -> onMessage(frame, message));
  }

  /// Starts the client, unless it is running, and tells it the voters.
  ///
  /// @param hasReplica whether this node serves calls itself, or through an upstream
  void startClient(boolean hasReplica, List<NodeId> voters) {
    if (client == null) {
      client =
          new StoreClients(
              random -> new Client(hasReplica, random, router::nextRequest, group.electionNanos()),
              choices,
              loop::nowNanos,
              steps,
              next -> call(next.call(), next.to(), next.what()),
              this::onCompleted);
    }
    toClient(new ClientInput.Nodes(voters));
  }

  boolean hasClient() {
    return client != null;
  }

  /// Returns a relay that sends the calls of members without a replica as the client sends its own.
  CallRelay openRelay() {
    relay = new CallRelay(router::nextRequest, this::call);
    return relay;
  }

  long servingGroup() {
    return servingGroup;
  }

  NodeId lastServer() {
    return lastServer;
  }

  // ----------------------------------------------------------------------------------- the client

  void submit(long ticket, byte @Nullable [] guard, boolean isUpkeep, ClientInput input) {
    if (client == null) {
      loop.deliver(new Delivery.Completed(ticket, group.refused()));
    } else {
      client.submit(guard == null ? input : new ClientInput.Guarded(guard, input), isUpkeep);
    }
  }

  /// Passes an input to the client. The relay sends its calls in the same way, so it gets replies
  /// and losses too.
  void toClient(ClientInput input) {
    if (relay != null && input instanceof ClientInput.Replied replied) {
      relay.onReply(replied.call(), replied.from(), replied.reply());
    } else if (relay != null && input instanceof ClientInput.Lost(NodeId node)) {
      relay.onLost(node);
    }
    if (client != null) {
      client.tell(input);
    }
  }

  void withdraw(long ticket) {
    if (client != null) {
      client.withdraw(ticket);
    }
  }

  private void call(long call, NodeId to, ClientCall what) {
    if (group.servesLocally(to)) {
      steps.effect(what, "GroupReplica.request");
      group.toReplica(
          new GroupRequest.Call(what),
          answer -> toClient(new ClientInput.Replied(call, to, replyOf(answer))));
      return;
    }
    Address address = peers.addressOf(to);
    NodeId other = peers.substituteFor(to);
    boolean useSubstitute = !other.equals(NodeId.NONE) && peers.isSubstitutesTurn();
    if (address == null || useSubstitute) {
      ClientReply unknown = new ClientReply.NotLeader("the node is not known", other);
      toClient(new ClientInput.Replied(call, to, unknown));
      return;
    }
    calledAddresses.put(to, address);
    steps.effect(what, "Transport.sendStream");
    int oversizeBytes =
        outbox.send(
            address,
            new ClientMessage.Call(call, config.settings().address(), what),
            group.group());
    if (oversizeBytes > 0) {
      toClient(new ClientInput.Replied(call, to, CallRelay.tooLarge(oversizeBytes)));
    }
  }

  private void onCompleted(ClientEffect.Completed done) {
    if (done.outcome() instanceof Outcome.Rejected it && it.code() == ErrorCode.OVERLOADED) {
      onShed(1);
    }
    steps.effect(done, "Outlet.deliver");
    loop.deliver(new Delivery.Completed(done.ticket(), group.explained(done.outcome())));
  }

  /// Returns how many calls were refused as overload in the last minute.
  long shedCalls() {
    return shedCalls.at(loop.nowNanos());
  }

  void onShed(int calls) {
    shedCalls.add(loop.nowNanos(), calls);
  }

  /// Begins to close the client's session. The node may leave once [#closed] is true.
  void close() {
    if (client != null) {
      client.close();
    }
  }

  /// Whether the session is closed, or the attempt has timed out.
  boolean closed() {
    return client == null || client.isClosed();
  }

  // ---------------------------------------------------------------------------------- other nodes

  private void onMessage(Frame frame, ClientMessage message) {
    NodeId sender = frame.sender();
    long senderGroup = FrameRouter.group(frame.body());
    switch (message) {
      case ClientMessage.Call call -> {
        outbox.onReceived(call.replyTo(), frame, message);
        onCall(sender, call, group.isOtherGroup(senderGroup));
      }
      case ClientMessage.Reply reply -> {
        Address called = calledAddresses.get(sender);
        if (called != null) {
          outbox.onReceived(called, frame, message);
        }
        onReply(sender, reply, senderGroup);
      }
      case ClientMessage.Batch batch -> {
        outbox.onReceived(batch.sender(), frame, message);
        batch.calls().forEach(call -> onCall(sender, call, group.isOtherGroup(senderGroup)));
        batch.replies().forEach(reply -> onReply(sender, reply, senderGroup));
      }
    }
  }

  private void onReply(NodeId server, ClientMessage.Reply message, long senderGroup) {
    ClientReply reply = message.reply();
    boolean other = group.isOtherGroup(senderGroup);
    if (other) {
      boolean pinned = loop.nowNanos() - servedNanos < GROUP_PINNED_NANOS;
      servingGroup = pinned ? servingGroup : GroupOrigin.UNKNOWN;
    } else if (reply instanceof ClientReply.Written || reply instanceof ClientReply.Answered) {
      servingGroup = senderGroup;
      lastServer = server;
      servedNanos = loop.nowNanos();
    }
    ClientReply checked = other ? new ClientReply.NotLeader(OTHER_STORE, NodeId.NONE) : reply;
    toClient(new ClientInput.Replied(message.call(), server, checked));
  }

  private void onCall(NodeId caller, ClientMessage.Call call, boolean otherGroup) {
    long number = call.call();
    // Reuse the previous call's address object if it is equal. Thousands of calls may be pending,
    // and each should retain as little memory as possible.
    Address to =
        sharedReplyTo != null && sharedReplyTo.equals(call.replyTo())
            ? sharedReplyTo
            : call.replyTo();
    sharedReplyTo = to;
    if (otherGroup) {
      group.onOtherGroup(caller);
    }
    if (otherGroup || group.hasPrivateStore() || group.hasUpstream()) {
      String why = otherGroup ? OTHER_STORE : group.noReplica().sentence();
      reply(to, number, new ClientReply.NotLeader(ErrorCode.FAILED_PRECONDITION, why, NodeId.NONE));
      return;
    }
    steps.effect(call.what(), "GroupReplica.request");
    group.toReplica(
        new GroupRequest.Call(call.what()), answer -> reply(to, number, replyOf(answer)));
  }

  private void reply(Address to, long call, ClientReply reply) {
    steps.effect(reply, "Transport.sendStream");
    int oversizeBytes = outbox.send(to, new ClientMessage.Reply(call, reply), group.group());
    if (oversizeBytes > 0) {
      // The reply is too large, so send an error. A write has already taken effect, so it must not
      // be reported as rejected.
      ClientReply refused = CallRelay.tooLarge(oversizeBytes);
      ClientReply error =
          reply instanceof ClientReply.Written
              ? new ClientReply.Indeterminate(refused.reason())
              : refused;
      outbox.send(to, new ClientMessage.Reply(call, error), group.group());
    }
  }

  private ClientReply replyOf(GroupAnswer answer) {
    ClientReply reply = ((GroupAnswer.Replied) answer).reply();
    return !group.hasUpstream()
            && reply instanceof ClientReply.Stopped(var _, String reason, boolean everywhere)
        ? new ClientReply.Stopped(
            reply.refusal().code(), config.settings().name() + ": " + reason, everywhere)
        : reply;
  }

  void onStreamFull(Address to, long ticket) {
    ClientReply full = new ClientReply.NotLeader("the stream to the member is full", NodeId.NONE);
    for (NodeId node : nodesCalledAt(to)) {
      // The ticket of a batch does not identify its calls, so the client repeats all of them.
      toClient(
          ticket == CallOutbox.BATCH_TICKET
              ? new ClientInput.Lost(node)
              : new ClientInput.Replied(ticket, node, full));
    }
  }

  void onStreamClosed(Address to) {
    outbox.onStreamClosed(to);
    nodesCalledAt(to).forEach(node -> toClient(new ClientInput.Lost(node)));
  }

  private List<NodeId> nodesCalledAt(Address address) {
    return calledAddresses.entrySet().stream()
        .filter(each -> each.getValue().equals(address))
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Called when a member has died, left or restarted.
  void onGone(Member member) {
    outbox.forget(member.address());
    toClient(new ClientInput.Lost(member.id()));
  }

  void onReaped(NodeId member) {
    calledAddresses.remove(member);
  }

  // ------------------------------------------------------------------------------ the node's loop

  long deadlineNanos() {
    return client == null ? Long.MAX_VALUE : client.deadlineNanos();
  }

  void onWoken() {
    if (client != null) {
      client.onWoken();
    }
  }

  /// Sends the calls and replies that are buffered for one node.
  void flush(Address to) {
    outbox.flush(to);
  }

  /// Sends the calls and replies that were buffered during this turn of the event loop.
  void flush() {
    outbox.onTurnEnded();
  }
}
