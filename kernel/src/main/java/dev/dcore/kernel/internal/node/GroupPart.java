package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.ports.NodeConfig;
import dev.dcore.kernel.internal.ports.StoreAnswer;
import dev.dcore.kernel.internal.raft.DroppedMessages;
import dev.dcore.kernel.internal.raft.RaftConfig;
import dev.dcore.kernel.internal.raft.RaftEffect;
import dev.dcore.kernel.internal.raft.RaftMessage;
import dev.dcore.kernel.internal.raft.RaftMessages;
import dev.dcore.kernel.internal.raft.RaftStatus;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.internal.replica.EraExchange;
import dev.dcore.kernel.internal.replica.GroupOrigin;
import dev.dcore.kernel.internal.replica.GroupReplica;
import dev.dcore.kernel.internal.replica.ReopeningReplica;
import dev.dcore.kernel.internal.replica.Steps;
import dev.dcore.kernel.internal.replica.restore.Era;
import dev.dcore.kernel.internal.replica.upstream.CallRelay;
import dev.dcore.kernel.internal.replica.upstream.Downstreams;
import dev.dcore.kernel.internal.replica.upstream.Upstream;
import dev.dcore.kernel.internal.replica.voters.NamedVoters;
import dev.dcore.kernel.internal.storage.SharedDisk;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.client.ClientCall;
import dev.dcore.kernel.internal.store.client.ClientInput;
import dev.dcore.kernel.internal.wire.Frame;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.transport.Address;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Hosts the node's replica of its Raft group: opens it once the voters are known, passes requests
/// to it, and carries its Raft messages. [StoreCalls] carries the calls of clients, and
/// [GroupPeers] knows the addresses of the other nodes.
///
/// On a member that has no replica and was given no voters, an [Upstream] takes the replica's
/// place.
///
/// A node that belongs to no group has a private store instead. That store is a Raft group of one,
/// which opens on the first request and exchanges no messages.
final class GroupPart
    implements Part, GroupReplica.Outputs, LeaderExitDetector.Outputs, NamedVoters.Replica {
  private final Loop loop;
  private final NodeConfig config;
  private final SharedDisk disk;
  private final OrderedBytes state;
  private final Swim swim;
  private final FrameRouter router;
  private final Choices choices;

  /// Traces inputs and effects for debugging. It has no influence on the protocols.
  private final Steps steps;

  private final GroupPeers peers;
  private final StoreCalls calls;
  private final LeaderExitDetector leaderExit;

  private NodeId self = NodeId.NONE;
  private @Nullable ReopeningReplica reopening;

  /// The replica that [#reopening] has opened last.
  private @Nullable GroupReplica replica;

  private @Nullable EraExchange eras;
  private @Nullable Upstream upstream;

  /// Null on a node that runs no such service.
  private @Nullable NamedVoters namedVoters;

  /// The state of the replica that the client and [#namedVoters] last heard of.
  private @Nullable Reviewed reviewed;

  private record Reviewed(long group, List<NodeId> voters, boolean settled, boolean leads) {}

  /// Null until a member without a replica asks to use this node's.
  private @Nullable Downstreams downstreams;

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
    this.choices = choices;
    this.steps = steps;
    this.peers = new GroupPeers(swim);
    this.calls = new StoreCalls(loop, config, router, this, peers, choices, steps);
    this.leaderExit = new LeaderExitDetector(raftConfig(config), this);
    router.onSender(leaderExit::onFrame);
    router.addStreams(RaftMessages.TABLE, (frame, _, message) -> onMessage(frame, message));
  }

  /// Sets the component that tells replicas when the store has been restored from a backup. Called
  /// once, before the node starts.
  void useEraExchange(EraExchange exchange) {
    eras = exchange;
  }

  void use(NamedVoters service) {
    namedVoters = service;
  }

  @Nullable NamedVoters namedVoters() {
    return namedVoters;
  }

  NodeId self() {
    return self;
  }

  StoreCalls calls() {
    return calls;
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
      downstreams =
          new Downstreams(
              host, this::toReplica, served::servedEra, calls.openRelay(), electionNanos());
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
      calls.startClient(group.replica() || upstream != null, List.of(self));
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

  /// @param reason empty if nothing blocks the bootstrap
  void onBootstrapBlocked(String reason) {
    blockedReason = reason.isEmpty() ? null : reason;
  }

  void onBootstrapDecided() {
    deferred = awaitsBootstrap() ? new ArrayList<>() : null;
  }

  /// Returns the number of the shared store that this node replicates, or 0 if there is none yet.
  long sharedStore() {
    return replica == null || hasPrivateStore() ? GroupOrigin.UNKNOWN : replica.group();
  }

  /// Returns the voters if this node is the leader, and otherwise an empty list.
  List<NodeId> ledVoters() {
    return isLeader && replica != null ? replica.voters() : List.of();
  }

  long electionNanos() {
    return raftConfig(config).electionNanos();
  }

  private static RaftConfig raftConfig(NodeConfig config) {
    GroupConfig group = config.group();
    return group == null ? RaftConfig.DEFAULT : group.raft();
  }

  private void openGroup(GroupConfig group) {
    calls.startClient(
        group.replica() || upstream != null, hasPrivateStore() ? List.of(self) : group.voters());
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

  /// Returns whether this node's store has no replicas on other nodes, and never will.
  boolean hasPrivateStore() {
    return config.group() == null;
  }

  boolean hasUpstream() {
    return upstream != null;
  }

  /// Whether a call that the client addresses to this node is served without the network.
  boolean servesLocally(NodeId to) {
    return to.equals(NodeId.NONE) || to.equals(self) || (eras != null && eras.isSuperseded());
  }

  /// Returns the snapshot bytes sent so far to each receiving replica, in answer to
  /// [dev.dcore.kernel.internal.ports.AskTransfers].
  Map<NodeId, Long> transfers() {
    return replica == null ? new LinkedHashMap<>() : replica.transfers();
  }

  List<Occupancy> occupancy() {
    return replica == null ? List.of() : replica.occupancy();
  }

  private void openPrivateStore() {
    if (hasPrivateStore() && !calls.hasClient() && !self.equals(NodeId.NONE)) {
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
          calls.submit(
              ticket, guard, isUpkeep, new ClientInput.Submit(ticket, body, timeout, fence));
      case Command.Ask(long ticket, byte[] query, ReadLevel level, long timeout) ->
          calls.submit(ticket, guard, isUpkeep, new ClientInput.Ask(ticket, query, level, timeout));
      case Command.AskLeader(long ticket, byte[] question, long timeout) ->
          calls.submit(
              ticket, guard, isUpkeep, new ClientInput.AskLeader(ticket, question, timeout));
    }
  }

  void toReplica(GroupRequest request, Consumer<GroupAnswer> answer) {
    if (deferred != null && !(request instanceof GroupRequest.Call)) {
      deferred.add(() -> toReplica(request, answer));
    } else if (upstream != null && calls.hasClient()) {
      upstream.request(request, answer);
    } else if (reopening == null) {
      // UNAVAILABLE would make a client give up, so it is not used for client calls. The client
      // should try another node, which may have finished the bootstrap.
      boolean unavailable = awaitsBootstrap() && !(request instanceof GroupRequest.Call);
      ErrorCode code = unavailable ? ErrorCode.UNAVAILABLE : ErrorCode.FAILED_PRECONDITION;
      answer.accept(
          new GroupAnswer.Replied(
              new ClientReply.NotLeader(code, noReplica().sentence(), calls.lastServer())));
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
    if (replica != null && !hasPrivateStore()) {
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

  /// Replaces a timeout by its cause, if the node knows why it cannot reach the store. Every other
  /// outcome is kept, because a remote replica can serve a call before the local replica opens.
  Outcome explained(Outcome outcome) {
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

  Outcome refused() {
    Refusal why = noReplica();
    return new Outcome.Rejected(why.code(), why.sentence());
  }

  /// Explains why this node has no replica to serve a request.
  Refusal noReplica() {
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
    return replica == null ? calls.servingGroup() : replica.group();
  }

  // ---------------------------------------------------------------------------------- other nodes

  private void onMessage(Frame frame, RaftMessage message) {
    GroupReplica local = replica;
    if (local == null || hasPrivateStore()) {
      if (message instanceof RaftMessage.Learn(long _, NodeId learner)
          && learner.equals(frame.sender())
          && peers.liveAddressOf(calls.lastServer()) != null) {
        send(calls.lastServer(), message);
      }
      return;
    }
    if (swim.member(frame.sender()) == null) {
      local.drop(frame.sender(), DroppedMessages.Reason.NO_MEMBER);
    } else {
      local.received(now(), frame.sender(), FrameRouter.group(frame.body()), message);
    }
  }

  boolean isOtherGroup(long senderGroup) {
    return senderGroup != group()
        && senderGroup != GroupOrigin.UNKNOWN
        && group() != GroupOrigin.UNKNOWN;
  }

  /// Counts a call that a member of another group has sent.
  void onOtherGroup(NodeId caller) {
    if (replica != null) {
      replica.drop(caller, DroppedMessages.Reason.OTHER_GROUP);
    }
  }

  @Override
  public void onStreamFull(Address to, long ticket) {
    calls.onStreamFull(to, ticket);
    disconnected(to);
  }

  @Override
  public void onStreamClosed(Address to, String reason) {
    calls.onStreamClosed(to);
    disconnected(to);
    NodeId peer = peers.at(to);
    if (peer != null) {
      leaderExit.onStreamClosed(now(), peer);
    }
  }

  void onConnectionRefused(Address to) {
    NodeId peer = peers.at(to);
    if (peer != null) {
      leaderExit.onConnectionRefused(now(), peer);
    }
  }

  /// Reopens the stream to the leader by sending a `Learn` message, which asks the leader to
  /// replicate to this node. The message is harmless, because a leader ignores it if it is already
  /// replicating to the node.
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

  private void disconnected(Address address) {
    NodeId peer = peers.at(address);
    if (replica != null && peer != null) {
      replica.disconnected(now(), peer);
    }
  }

  @Override
  public void onMember(MemberEvent event) {
    if (config.group() != null) {
      peers.updateAddress(event.member());
    }
    if (eras != null) {
      eras.onMember(event);
    }
    switch (event.kind()) {
      case DIED, LEFT, RESTARTED -> {
        calls.onGone(event.member());
        if (replica != null) {
          replica.gone(now(), event.member().id());
        }
      }
      case REAPED, REPLACED -> calls.onReaped(event.member().id());
      case JOINED, SUSPECTED, REFUTED, REVIVED, UPDATED -> {}
    }
  }

  // ------------------------------------------------------------------------------ the node's loop

  @Override
  public long deadlineNanos() {
    long local = Math.min(calls.deadlineNanos(), leaderExit.deadlineNanos());
    return reopening == null ? local : Math.min(local, reopening.deadlineNanos());
  }

  @Override
  public void onWoken() {
    leaderExit.onWoken(now());
    if (reopening != null) {
      reopening.onWoken(now());
    }
    calls.onWoken();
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
      calls.toClient(new ClientInput.Nodes(state.voters()));
    }
    if (namedVoters != null) {
      namedVoters.review();
    }
  }

  // ------------------------------------------------------------------------ the replica's outputs

  @Override
  public void send(NodeId to, RaftMessage message) {
    Address address = peers.addressOf(to);
    if (address != null) {
      steps.effect(message, "Transport.sendStream");
      stream(address, message);
    }
    boolean seeksLeader =
        message instanceof RaftMessage.PreVote || message instanceof RaftMessage.Learn;
    Address other = seeksLeader ? peers.liveAddressOf(peers.substituteFor(to)) : null;
    if (other != null) {
      stream(other, new RaftMessage.Learn(message.term(), self));
    }
  }

  private void stream(Address to, RaftMessage message) {
    calls.flush(to); // Pending calls then share a socket write with this message.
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
    return peers.tagsOf(node);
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
      calls.toClient(new ClientInput.Leader(role.leader()));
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
