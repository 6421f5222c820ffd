package dev.dcore.kernel.node;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.base.Occupancy;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.marks.Flag;
import dev.dcore.kernel.cluster.swim.Swim;
import dev.dcore.kernel.consensus.DroppedMessages;
import dev.dcore.kernel.consensus.RaftConfig;
import dev.dcore.kernel.consensus.RaftEffect;
import dev.dcore.kernel.consensus.RaftMessage;
import dev.dcore.kernel.consensus.RaftMessages;
import dev.dcore.kernel.consensus.RaftStatus;
import dev.dcore.kernel.consensus.Role;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.founding.Surroundings;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.messaging.Outcome;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.overload.RecentSum;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.SharedDisk;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.replica.EraExchange;
import dev.dcore.kernel.replica.GroupOrigin;
import dev.dcore.kernel.replica.GroupReplica;
import dev.dcore.kernel.replica.ReopeningReplica;
import dev.dcore.kernel.replica.Steps;
import dev.dcore.kernel.restore.Era;
import dev.dcore.kernel.runtime.Command;
import dev.dcore.kernel.runtime.Delivery;
import dev.dcore.kernel.runtime.GroupAnswer;
import dev.dcore.kernel.runtime.GroupConfig;
import dev.dcore.kernel.runtime.GroupRequest;
import dev.dcore.kernel.runtime.NodeConfig;
import dev.dcore.kernel.runtime.StoreAnswer;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.store.Client;
import dev.dcore.kernel.store.ClientCall;
import dev.dcore.kernel.store.ClientEffect;
import dev.dcore.kernel.store.ClientInput;
import dev.dcore.kernel.store.ClientMessage;
import dev.dcore.kernel.store.ClientMessages;
import dev.dcore.kernel.store.ClientReply;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.Frame;
import dev.dcore.kernel.upstream.CallRelay;
import dev.dcore.kernel.upstream.Downstreams;
import dev.dcore.kernel.upstream.Upstream;
import dev.dcore.kernel.voters.NamedVoters;
import dev.dcore.kernel.voters.VoterList;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Connects a node to its Raft group. It hosts the node's replica, if there is one, and the store
/// client, whose calls go to that replica or to other nodes. The membership protocol supplies the
/// addresses of peers, and reports their failures.
///
/// On a member that has no replica and was given no voters, an [Upstream] takes the replica's
/// place.
///
/// A node that belongs to no group has a private store instead. That store is a Raft group of one,
/// which opens on the first request and exchanges no messages.
///
/// Invariant: every group has an identifying number, and calls and replies with another group's
/// number have no effect. They are turned into redirects, so that the client tries another node.
final class GroupPart
    implements Part, GroupReplica.Outputs, LeaderExitDetector.Outputs, NamedVoters.Replica {
  /// A client without a replica ignores other Raft groups for this long after the last successful
  /// reply from its own group. After that it may switch groups. This is necessary because a store
  /// gets a new group number when it is restored from a backup.
  private static final long GROUP_PINNED_NANOS = Duration.ofSeconds(5).toNanos();

  private static final String OTHER_STORE = "it belongs to another replicated store";

  private final Loop loop;
  private final NodeConfig config;
  private final SharedDisk disk;
  private final OrderedBytes state;
  private final Swim swim;
  private final FrameRouter router;
  private final CallOutbox outbox;
  private final Choices choices;

  /// Traces inputs and effects for debugging. It has no influence on the protocols.
  private final Steps steps;

  private final LeaderExitDetector leaderExit;

  /// Members that take part in the cluster, by their addresses.
  private final Map<Address, NodeId> byAddress = new LinkedHashMap<>();

  private final Map<NodeId, Address> byId = new LinkedHashMap<>();

  /// The address at which each node was last called. Dead nodes are called too, since they may be
  /// back.
  private final Map<NodeId, Address> calledAddresses = new LinkedHashMap<>();

  /// The number of times that [#substituteFor] has returned a member. It drives the round-robin
  /// choice, in which each member is returned twice in a row.
  private int substitutions;

  private final RecentSum shedCalls = new RecentSum();
  private NodeId self = NodeId.NONE;
  private @Nullable ReopeningReplica reopening;

  /// The replica that [#reopening] has opened last.
  private @Nullable GroupReplica replica;

  private @Nullable EraExchange eras;
  private @Nullable StoreClients client;
  private @Nullable Upstream upstream;

  /// Null on a node that runs no such service.
  private @Nullable NamedVoters namedVoters;

  /// The state of the replica that the client and [#namedVoters] last heard of.
  private @Nullable Reviewed reviewed;

  private record Reviewed(long group, List<NodeId> voters, boolean settled, boolean leads) {}

  // Null until a member without a replica asks to use this node's.
  private @Nullable Downstreams downstreams;
  private @Nullable CallRelay relay;

  /// The number of the group that sent the client's last successful remote reply. [#servedNanos] is
  /// the time of that reply.
  private long servingGroup = GroupOrigin.UNKNOWN;

  private long servedNanos;

  /// The node that last served the client. A node without a replica redirects callers to it.
  private NodeId lastServer = NodeId.NONE;

  private @Nullable Address sharedReplyTo;
  private boolean isLeader;

  /// Until this time the replica takes no writes; see [#holdWrites].
  private long heldUntilNanos = Long.MIN_VALUE;

  /// The starting point of a store that is restored from a backup, once the bootstrap has decided
  /// it.
  private Era era = Era.NONE;

  /// Why the bootstrap is blocked; null if no reason is known.
  private @Nullable String blockedReason;

  /// Requests that are held back while the outcome of the bootstrap is being written to disk. Null
  /// at all other times.
  private @Nullable List<Runnable> deferred;

  GroupPart(
      Loop loop,
      NodeConfig config,
      SharedDisk disk,
      OrderedBytes state,
      Swim swim,
      FrameRouter router,
      Choices choices,
      Steps steps) {
    this.loop = loop;
    this.config = config;
    this.disk = disk;
    this.state = state;
    this.swim = swim;
    this.router = router;
    this.outbox = new CallOutbox(router, config.settings().address());
    this.choices = choices;
    this.steps = steps;
    this.leaderExit = new LeaderExitDetector(raftConfig(config), this);
    router.onSender(leaderExit::onFrame);
    router.add(
        new FrameRouter.Family<>(
            RaftMessages.TABLE,
            _ -> false,
            _ -> true,
            (frame, _, message) -> onMessage(frame, message)));
    router.add(
        new FrameRouter.Family<>(
            ClientMessages.TABLE,
            _ -> false,
            _ -> true,
            (frame, _, message) -> onMessage(frame, message)));
  }

  /// Sets the component that tells replicas when the store has been restored from a backup. Called
  /// once, before the node starts.
  void useEraExchange(EraExchange exchange) {
    eras = exchange;
  }

  void use(NamedVoters service) {
    namedVoters = service;
  }

  /// Returns the name of a member or of a voter, or else its id.
  String labelOf(NodeId id) {
    if (namedVoters != null) {
      return namedVoters.labelOf(id);
    }
    Member member = swim.member(id);
    return member == null ? id.toString() : member.name();
  }

  /// Lets this node use another's replica, or offer its own. Called once, before the node starts.
  void shareReplicas(Host host) {
    GroupConfig group = config.group();
    if (group != null && !group.replica() && group.awaitsVoters()) {
      upstream = new Upstream(host, config.settings().address(), electionNanos());
    }
    host.serve(
        Downstreams.SUBJECT,
        (from, body, answer) -> {
          if (reopening == null || hasPrivateStore()) {
            ErrorCode code = awaitsBootstrap() ? ErrorCode.UNAVAILABLE : ErrorCode.NOT_FOUND;
            answer.accept(new Outcome.Rejected(code, noReplica().sentence()));
          } else {
            downstreams(host, reopening).serve(from, body, answer);
          }
        });
  }

  private Downstreams downstreams(Host host, ReopeningReplica served) {
    if (downstreams == null) {
      relay = new CallRelay(router::nextRequest, this::call);
      downstreams =
          new Downstreams(host, this::toReplica, served::servedEra, relay, electionNanos());
    }
    return downstreams;
  }

  /// Returns the size of the replica's state ([GroupReplica#stateBytes]), or 0 if this node has no
  /// replica.
  long stateBytes() {
    return replica == null ? 0 : replica.stateBytes();
  }

  @Override
  public void start(NodeIdentity local) {
    self = local.id();
    if (upstream != null) {
      upstream.start();
    }
    GroupConfig group = config.group();
    if (group != null && group.awaitsVoters()) {
      // Calls wait for the bootstrap, as they would for a leader.
      startClient(group, List.of(self));
    } else if (group != null) {
      openGroup(group.voters().isEmpty() ? group.withVoters(List.of(self)) : group);
    }
  }

  /// Opens the replica, if it was waiting for the bootstrap to choose the first voters.
  void useVoters(List<NodeId> initialVoters) {
    GroupConfig group = config.group();
    if (group != null && awaitsBootstrap()) {
      openGroup(group.withVoters(initialVoters));
    }
    List<Runnable> waiting = deferred;
    deferred = null;
    if (waiting != null) {
      waiting.forEach(Runnable::run);
    }
  }

  /// Opens the replica, if it was waiting for the starting point of a restored store.
  void useEra(Era decided) {
    era = decided;
    useVoters(decided.voters());
  }

  /// Returns the view of this node that the bootstrap protocol uses.
  Surroundings surroundings(SeedCheck seeds, Membership membership) {
    return new Surroundings() {
      @Override
      public List<String> unheard() {
        List<String> unheard = seeds.unreached();
        return unheard.isEmpty() && membership.delaysBootstrap()
            ? List.of("the members of an earlier seed at this address")
            : unheard;
      }

      @Override
      public void awaits(int expected) {
        membership.onAwaitingBootstrap(expected);
      }

      @Override
      public void bringsNoStore() {
        membership.onBringingNoStore();
      }

      @Override
      public List<String> silentSeeds() {
        return seeds.silentSeeds();
      }

      @Override
      public boolean isDismissed(NodeId member) {
        return seeds.isDismissed(member);
      }

      @Override
      public void blocked(String reason) {
        blockedReason = reason.isEmpty() ? null : reason;
      }

      @Override
      public void decided() {
        deferred = awaitsBootstrap() ? new ArrayList<>() : null;
      }

      @Override
      public long electionNanos() {
        return GroupPart.this.electionNanos();
      }

      @Override
      public long store() {
        return replica == null || hasPrivateStore() ? GroupOrigin.UNKNOWN : replica.group();
      }

      @Override
      public List<NodeId> ledVoters() {
        return isLeader && replica != null ? replica.voters() : List.of();
      }

      @Override
      public VoterList announcement() {
        return namedVoters == null ? VoterList.NONE : namedVoters.announcement();
      }

      @Override
      public List<VoterList.Voter> knownVoters() {
        return namedVoters == null ? List.of() : namedVoters.votersOf(store());
      }

      @Override
      public boolean wasOnlyVoter() {
        return namedVoters != null
            && namedVoters.list().voters().stream()
                .map(VoterList.Voter::id)
                .toList()
                .equals(List.of(self));
      }

      @Override
      public void onAnnounced(VoterList voters) {
        if (namedVoters != null) {
          namedVoters.onAnnounced(voters);
        }
      }

      @Override
      public List<NodeId> seeds() {
        return seeds.seedIds();
      }
    };
  }

  long electionNanos() {
    return raftConfig(config).electionNanos();
  }

  private static RaftConfig raftConfig(NodeConfig config) {
    GroupConfig group = config.group();
    return group == null ? RaftConfig.DEFAULT : group.raft();
  }

  private void startClient(GroupConfig group, List<NodeId> voters) {
    if (client == null) {
      boolean hasReplica = group.replica() || upstream != null;
      client =
          new StoreClients(
              random -> new Client(hasReplica, random, router::nextRequest, electionNanos()),
              choices,
              this::now,
              steps,
              next -> call(next.call(), next.to(), next.what()),
              this::onCompleted);
    }
    toClient(new ClientInput.Nodes(voters));
  }

  private void openGroup(GroupConfig group) {
    startClient(group, hasPrivateStore() ? List.of(self) : group.voters());
    if (group.replica()) {
      reopening =
          new ReopeningReplica(
              disk,
              "",
              group,
              choices,
              (files, random) -> openReplica(group, files, random),
              loop::halt);
      reopening.open();
    }
  }

  private GroupReplica openReplica(GroupConfig group, Disk files, Choices random) {
    if (replica != null && !state.durable()) {
      state.clear(); // As after a restart, the state comes from the files.
    }
    GroupReplica opened =
        new GroupReplica(
            files, state, group.machine(), self, config.cluster(), group, random, this, steps);
    replica = opened;
    if (eras != null && !hasPrivateStore()) {
      eras.attach(opened);
    }
    opened.open(now(), era);
    return opened;
  }

  private boolean hasPrivateStore() {
    return config.group() == null;
  }

  /// Returns the snapshot bytes sent so far to each receiving replica, in answer to
  /// [dev.dcore.kernel.runtime.AskTransfers].
  Map<NodeId, Long> transfers() {
    return replica == null ? new LinkedHashMap<>() : replica.transfers();
  }

  List<Occupancy> occupancy() {
    return replica == null ? List.of() : replica.occupancy();
  }

  /// Returns whether this node's store may have replicas on other nodes.
  boolean isShared() {
    return !hasPrivateStore();
  }

  private void openPrivateStore() {
    if (hasPrivateStore() && client == null && !self.equals(NodeId.NONE)) {
      openGroup(GroupConfig.ofOwnStore());
    }
  }

  void onCommand(Command.UseStore command) {
    openPrivateStore();
    Consumer<StoreAnswer> answer =
        status -> loop.deliver(new Delivery.StoreAnswered(command.ticket(), status));
    if (deferred != null) {
      deferred.add(() -> onCommand(command));
    } else if (replica == null) {
      answer.accept(new StoreAnswer.Rejected(noReplica().sentence()));
    } else {
      replica.askFiles(answer);
    }
  }

  void onCommand(Command.OfGroup command, boolean isUpkeep) {
    openPrivateStore();
    onCommand(command, null, isUpkeep);
  }

  private void onCommand(Command.OfGroup command, byte @Nullable [] guard, boolean isUpkeep) {
    switch (command) {
      case Command.Guarded guarded -> onCommand(guarded.request(), guarded.guard(), isUpkeep);
      case Command.UseGroup(long ticket, GroupRequest request) ->
          toReplica(request, answer -> loop.deliver(new Delivery.GroupAnswered(ticket, answer)));
      case Command.Submit(long ticket, byte[] body, long timeout, var fence) ->
          submit(ticket, guard, isUpkeep, new ClientInput.Submit(ticket, body, timeout, fence));
      case Command.Ask(long ticket, byte[] query, ReadLevel level, long timeout) ->
          submit(ticket, guard, isUpkeep, new ClientInput.Ask(ticket, query, level, timeout));
      case Command.AskLeader(long ticket, byte[] question, long timeout) ->
          submit(ticket, guard, isUpkeep, new ClientInput.AskLeader(ticket, question, timeout));
    }
  }

  private void submit(long ticket, byte @Nullable [] guard, boolean isUpkeep, ClientInput input) {
    if (client == null) {
      loop.deliver(new Delivery.Completed(ticket, refused()));
    } else {
      client.submit(guard == null ? input : new ClientInput.Guarded(guard, input), isUpkeep);
    }
  }

  void toReplica(GroupRequest request, Consumer<GroupAnswer> answer) {
    if (deferred != null && !(request instanceof GroupRequest.Call)) {
      deferred.add(() -> toReplica(request, answer));
    } else if (upstream != null && client != null) {
      upstream.request(request, answer);
    } else if (reopening == null) {
      // UNAVAILABLE would make a client give up, so it is not used for client calls. The client
      // should try another node, which may have finished the bootstrap.
      boolean unavailable = awaitsBootstrap() && !(request instanceof GroupRequest.Call);
      ErrorCode code = unavailable ? ErrorCode.UNAVAILABLE : ErrorCode.FAILED_PRECONDITION;
      answer.accept(
          new GroupAnswer.Replied(
              new ClientReply.NotLeader(code, noReplica().sentence(), lastServer)));
    } else if (now() < heldUntilNanos
        && request instanceof GroupRequest.Call(ClientCall call)
        && isWrite(CallRelay.unguarded(call))) {
      answer.accept(
          new GroupAnswer.Replied(
              new ClientReply.NotLeader("the majority of the voters is leaving", NodeId.NONE)));
    } else {
      reopening.request(now(), request, answer);
    }
  }

  /// Turns writes away for this long, so that the other replicas can receive all acknowledged ones.
  void holdWrites(long nanos) {
    heldUntilNanos = now() + nanos;
  }

  private static boolean isWrite(ClientCall call) {
    return call instanceof ClientCall.Write || call instanceof ClientCall.WriteAfter;
  }

  /// Returns the status of this node's replica of the shared store, or null if it has none or the
  /// replica has stopped.
  @Override
  public @Nullable RaftStatus runningRaft() {
    List<GroupAnswer> answers = new ArrayList<>();
    if (replica != null && isShared()) {
      replica.request(now(), new GroupRequest.AskStatus(), answers::add); // Answered at once.
    }
    return !answers.isEmpty()
            && answers.getFirst() instanceof GroupAnswer.Status status
            && status.stopped().isEmpty()
        ? status.raft()
        : null;
  }

  /// Whether this node replicates the group with this number, or may be about to.
  boolean mayReplicate(long group) {
    return awaitsBootstrap() || (runningRaft() != null && !isOtherGroup(group));
  }

  @Override
  public boolean hasSettledVoters() {
    return replica != null && replica.hasSettledVoters();
  }

  @Override
  public void changeVoters(NodeId add, NodeId remove, Consumer<Boolean> done) {
    toReplica(
        new GroupRequest.ChangeVoters(List.of(add), List.of(remove)),
        answer -> done.accept(answer instanceof GroupAnswer.Done));
  }

  boolean isVoter(NodeId id) {
    return replica != null && replica.voters().contains(id);
  }

  /// Whether the replica still waits for its first voters.
  private boolean awaitsBootstrap() {
    GroupConfig group = config.group();
    return group != null && group.replica() && group.awaitsVoters() && replica == null;
  }

  private Outcome refused() {
    Refusal why = noReplica();
    return new Outcome.Rejected(why.code(), why.sentence());
  }

  /// Explains why this node has no replica to serve a request.
  private Refusal noReplica() {
    if (self.equals(NodeId.NONE)) {
      return new Refusal(ErrorCode.UNAVAILABLE, "the node has not started yet");
    }
    if (hasPrivateStore()) {
      return new Refusal(ErrorCode.FAILED_PRECONDITION, "this node belongs to no group");
    }
    if (!awaitsBootstrap()) {
      return new Refusal(ErrorCode.FAILED_PRECONDITION, "this node has no replica of its group");
    }
    String cause =
        blockedReason != null
            ? blockedReason
            : "it waits until the expected number of nodes have found each other; all of them must"
                + " expect the same number, and temporary members do not count";
    return new Refusal(ErrorCode.UNAVAILABLE, "the replicated store has not begun: " + cause);
  }

  private long now() {
    return loop.nowNanos();
  }

  /// Returns the number of the replica's group. Without a replica, returns the number of the group
  /// that serves this node's client.
  @Override
  public long group() {
    return replica == null ? servingGroup : replica.group();
  }

  // ---------------------------------------------------------------------------------- other nodes

  private void onMessage(Frame frame, RaftMessage message) {
    GroupReplica local = replica;
    if (local == null || hasPrivateStore()) {
      if (message instanceof RaftMessage.Learn(long _, NodeId learner)
          && learner.equals(frame.sender())
          && byId.containsKey(lastServer)) {
        send(lastServer, message);
      }
      return;
    }
    if (swim.member(frame.sender()) == null) {
      local.drop(frame.sender(), DroppedMessages.Reason.NO_MEMBER);
    } else {
      local.received(now(), frame.sender(), FrameRouter.group(frame.body()), message);
    }
  }

  private void onMessage(Frame frame, ClientMessage message) {
    NodeId sender = frame.sender();
    long senderGroup = FrameRouter.group(frame.body());
    switch (message) {
      case ClientMessage.Call call -> {
        outbox.onReceived(call.replyTo(), frame, message);
        onCall(sender, call, isOtherGroup(senderGroup));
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
        batch.calls().forEach(call -> onCall(sender, call, isOtherGroup(senderGroup)));
        batch.replies().forEach(reply -> onReply(sender, reply, senderGroup));
      }
    }
  }

  private boolean isOtherGroup(long senderGroup) {
    return senderGroup != group()
        && senderGroup != GroupOrigin.UNKNOWN
        && group() != GroupOrigin.UNKNOWN;
  }

  private void onReply(NodeId server, ClientMessage.Reply message, long senderGroup) {
    ClientReply reply = message.reply();
    boolean other = isOtherGroup(senderGroup);
    if (other) {
      boolean pinned = now() - servedNanos < GROUP_PINNED_NANOS;
      servingGroup = pinned ? servingGroup : GroupOrigin.UNKNOWN;
    } else if (reply instanceof ClientReply.Written || reply instanceof ClientReply.Answered) {
      servingGroup = senderGroup;
      lastServer = server;
      servedNanos = now();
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
    if (otherGroup && replica != null) {
      replica.drop(caller, DroppedMessages.Reason.OTHER_GROUP);
    }
    if (otherGroup || hasPrivateStore() || upstream != null) {
      String why = otherGroup ? OTHER_STORE : noReplica().sentence();
      reply(to, number, new ClientReply.NotLeader(ErrorCode.FAILED_PRECONDITION, why, NodeId.NONE));
      return;
    }
    steps.effect(call.what(), "GroupReplica.request");
    toReplica(new GroupRequest.Call(call.what()), answer -> reply(to, number, replyOf(answer)));
  }

  private void reply(Address to, long call, ClientReply reply) {
    steps.effect(reply, "Transport.sendStream");
    int oversizeBytes = outbox.send(to, new ClientMessage.Reply(call, reply), group());
    if (oversizeBytes > 0) {
      // The reply is too large, so send an error. A write has already taken effect, so it must not
      // be reported as rejected.
      ClientReply refused = CallRelay.tooLarge(oversizeBytes);
      ClientReply error =
          reply instanceof ClientReply.Written
              ? new ClientReply.Indeterminate(refused.reason())
              : refused;
      outbox.send(to, new ClientMessage.Reply(call, error), group());
    }
  }

  private ClientReply replyOf(GroupAnswer answer) {
    ClientReply reply = ((GroupAnswer.Replied) answer).reply();
    return upstream == null
            && reply instanceof ClientReply.Stopped(var _, String reason, boolean everywhere)
        ? new ClientReply.Stopped(
            reply.refusal().code(), config.settings().name() + ": " + reason, everywhere)
        : reply;
  }

  @Override
  public void onStreamFull(Address to, long ticket) {
    ClientReply full = new ClientReply.NotLeader("the stream to the member is full", NodeId.NONE);
    for (NodeId node : nodesCalledAt(to)) {
      // The ticket of a batch does not identify its calls, so the client repeats all of them.
      toClient(
          ticket == CallOutbox.BATCH_TICKET
              ? new ClientInput.Lost(node)
              : new ClientInput.Replied(ticket, node, full));
    }
    disconnected(to);
  }

  @Override
  public void onStreamClosed(Address to, String reason) {
    outbox.onStreamClosed(to);
    nodesCalledAt(to).forEach(node -> toClient(new ClientInput.Lost(node)));
    disconnected(to);
    NodeId peer = byAddress.get(to);
    if (peer != null) {
      leaderExit.onStreamClosed(now(), peer);
    }
  }

  void onConnectionRefused(Address to) {
    NodeId peer = byAddress.get(to);
    if (peer != null) {
      leaderExit.onConnectionRefused(now(), peer);
    }
  }

  /// Reopens the stream to the leader by sending a `Learn` message, which asks the leader to
  /// replicate to this node. The message is harmless, because a leader of any release ignores it if
  /// it is already replicating to the node.
  @Override
  public void reconnect(NodeId leader, long term) {
    send(leader, new RaftMessage.Learn(term, self));
  }

  @Override
  public void exited(NodeId leader) {
    if (replica != null) {
      replica.exited(now(), leader);
    }
  }

  private List<NodeId> nodesCalledAt(Address address) {
    return calledAddresses.entrySet().stream()
        .filter(each -> each.getValue().equals(address))
        .map(Map.Entry::getKey)
        .toList();
  }

  private void disconnected(Address address) {
    NodeId peer = byAddress.get(address);
    if (replica != null && peer != null) {
      replica.disconnected(now(), peer);
    }
  }

  @Override
  public void onMember(MemberEvent event) {
    if (config.group() != null) {
      updateAddress(event.member());
    }
    if (eras != null) {
      eras.onMember(event);
    }
    switch (event.kind()) {
      case DIED, LEFT, RESTARTED -> {
        outbox.forget(event.member().address());
        toClient(new ClientInput.Lost(event.member().id()));
        if (replica != null) {
          replica.gone(now(), event.member().id());
        }
      }
      case REAPED, REPLACED -> calledAddresses.remove(event.member().id());
      case JOINED, SUSPECTED, REFUTED, REVIVED, UPDATED -> {}
    }
  }

  private void updateAddress(Member member) {
    NodeId id = member.id();
    boolean participates = member.state().participates();
    Address previousAddress = participates ? byId.put(id, member.address()) : byId.remove(id);
    if (previousAddress != null
        && !(participates && previousAddress.equals(member.address()))
        && byAddress.remove(previousAddress, id)) {
      // Stale gossip about an earlier process may have displaced the one that runs there.
      byId.forEach(
          (other, address) -> {
            if (address.equals(previousAddress)) {
              byAddress.put(address, other);
            }
          });
    }
    // If two members have the same address, prefer the one that is alive. The suspected one is an
    // earlier process at that address.
    if (member.state() == MemberState.ALIVE) {
      byAddress.put(member.address(), id);
    } else if (participates) {
      byAddress.putIfAbsent(member.address(), id);
    }
  }

  /// Returns a node's last known address; null if another node now has that address, and would
  /// receive the messages.
  private @Nullable Address addressOf(NodeId id) {
    Member member = swim.member(id);
    if (member == null) {
      return null;
    }
    NodeId occupant = byAddress.get(member.address());
    return occupant == null || occupant.equals(id) ? member.address() : null;
  }

  /// Picks a member to contact in place of a node that has left or died, in round-robin order. This
  /// is how a node finds the current voters after all the voters that it knew have been replaced.
  /// Returns [NodeId#NONE] if `gone` is still a member, or if there is no other member.
  private NodeId substituteFor(NodeId gone) {
    if (byId.containsKey(gone)) {
      return NodeId.NONE;
    }
    List<NodeId> others =
        byId.keySet().stream()
            .filter(id -> !id.equals(self) && !Flag.WITHOUT_REPLICA.marks(tagsOf(id)))
            .toList();
    return others.isEmpty()
        ? NodeId.NONE
        : others.get(Math.floorMod(substitutions++ / 2, others.size()));
  }

  // ----------------------------------------------------------------------------------- the client

  /// Passes an input to the client. The relay sends its calls in the same way, so it gets replies
  /// and losses too.
  private void toClient(ClientInput input) {
    if (relay != null && input instanceof ClientInput.Replied replied) {
      relay.onReply(replied.call(), replied.from(), replied.reply());
    } else if (relay != null && input instanceof ClientInput.Lost(NodeId node)) {
      relay.onLost(node);
    }
    if (client != null) {
      client.tell(input);
    }
  }

  private void onCompleted(ClientEffect.Completed done) {
    if (done.outcome() instanceof Outcome.Rejected it && it.code() == ErrorCode.OVERLOADED) {
      onShed(1);
    }
    steps.effect(done, "Outlet.deliver");
    loop.deliver(new Delivery.Completed(done.ticket(), explained(done.outcome())));
  }

  void withdraw(long ticket) {
    if (client != null) {
      client.withdraw(ticket);
    }
  }

  /// Returns how many calls were refused as overload in the last minute.
  long shedCalls() {
    return shedCalls.at(now());
  }

  void onShed(int calls) {
    shedCalls.add(now(), calls);
  }

  /// Replaces a timeout by its cause, if the node knows why it cannot reach the store. Every other
  /// outcome is kept, because a remote replica can serve a call before the local replica opens.
  private Outcome explained(Outcome outcome) {
    if (!(outcome instanceof Outcome.Rejected rejected)) {
      return outcome;
    }
    ErrorCode code = rejected.code();
    boolean unreached = code == ErrorCode.TIMEOUT || code == ErrorCode.UNAVAILABLE;
    if (upstream != null && unreached) {
      return Outcome.failed(upstream.obstacle().or(rejected.refusal()));
    }
    return awaitsBootstrap() && (unreached || code == ErrorCode.OVERLOADED) ? refused() : outcome;
  }

  private void call(long call, NodeId to, ClientCall what) {
    if (to.equals(NodeId.NONE) || to.equals(self) || (eras != null && eras.isSuperseded())) {
      steps.effect(what, "GroupReplica.request");
      toReplica(
          new GroupRequest.Call(what),
          answer -> toClient(new ClientInput.Replied(call, to, replyOf(answer))));
      return;
    }
    Address address = addressOf(to);
    NodeId other = substituteFor(to);
    // If the target is gone, alternate between a substitute and the target itself, which may be
    // back.
    boolean useSubstitute = !other.equals(NodeId.NONE) && substitutions % 2 == 1;
    if (address == null || useSubstitute) {
      ClientReply unknown = new ClientReply.NotLeader("the node is not known", other);
      toClient(new ClientInput.Replied(call, to, unknown));
      return;
    }
    calledAddresses.put(to, address);
    steps.effect(what, "Transport.sendStream");
    int oversizeBytes =
        outbox.send(
            address, new ClientMessage.Call(call, config.settings().address(), what), group());
    if (oversizeBytes > 0) {
      toClient(new ClientInput.Replied(call, to, CallRelay.tooLarge(oversizeBytes)));
    }
  }

  // ------------------------------------------------------------------------------ the node's loop

  @Override
  public long deadlineNanos() {
    long local =
        Math.min(
            client == null ? Long.MAX_VALUE : client.deadlineNanos(), leaderExit.deadlineNanos());
    return reopening == null ? local : Math.min(local, reopening.deadlineNanos());
  }

  @Override
  public void onWoken() {
    leaderExit.onWoken(now());
    if (reopening != null) {
      reopening.onWoken(now());
    }
    if (client != null) {
      client.onWoken();
    }
  }

  /// Called when the event loop has handled all waiting inputs, which ends its "turn". Proposes the
  /// requests among them as one batch.
  void onTurnEnded() {
    if (reopening != null && replica != null) {
      reopening.onTurnEnded(now());
      reviewVotersIfChanged(replica);
    }
  }

  private void reviewVotersIfChanged(GroupReplica local) {
    Reviewed state = new Reviewed(local.group(), local.voters(), hasSettledVoters(), isLeader);
    if (state.equals(reviewed)) {
      return;
    }
    reviewed = state;
    if (!state.voters().isEmpty()) {
      // The first voters may all be gone, with no member left to redirect the client.
      toClient(new ClientInput.Nodes(state.voters()));
    }
    if (namedVoters != null) {
      namedVoters.review();
    }
  }

  /// Sends the calls and replies that were buffered during this turn of the event loop.
  void flush() {
    outbox.onTurnEnded();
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

  // ------------------------------------------------------------------------ the replica's outputs

  @Override
  public void send(NodeId to, RaftMessage message) {
    Address address = addressOf(to);
    if (address != null) {
      steps.effect(message, "Transport.sendStream");
      stream(address, message);
    }
    boolean seeksLeader =
        message instanceof RaftMessage.PreVote || message instanceof RaftMessage.Learn;
    Address other = seeksLeader ? byId.get(substituteFor(to)) : null;
    if (other != null) {
      stream(other, new RaftMessage.Learn(message.term(), self));
    }
  }

  private void stream(Address to, RaftMessage message) {
    outbox.flush(to); // Pending calls then share a socket write with this message.
    router.stream(
        to,
        0,
        FrameRouter.NO_PREFIX,
        RaftMessages.TABLE,
        message,
        group(),
        Frame.STREAM_BODY_BYTES_MAX);
  }

  @Override
  public Metadata tagsOf(NodeId node) {
    Member member = swim.member(node);
    return member == null ? Metadata.EMPTY : member.metadata();
  }

  @Override
  public long wallMillis() {
    return loop.wallMillis();
  }

  @Override
  public void trace(TraceEvent event) {
    loop.trace(event);
  }

  @Override
  public void roleChanged(RaftEffect.RoleChanged role) {
    isLeader = role.role() == Role.LEADER;
    leaderExit.onLeader(
        isLeader || role.leader() == null ? NodeId.NONE : role.leader(), role.term());
    if (!hasPrivateStore()) {
      loop.deliver(new Delivery.LeaderChanged(role.role(), role.term(), role.leader()));
    }
    if (role.leader() != null) {
      toClient(new ClientInput.Leader(role.leader()));
    }
  }

  @Override
  public void failed(String reason) {
    // A node whose private store fails can remain a member.
    if (!hasPrivateStore()) {
      loop.halt(reason);
    }
  }
}
