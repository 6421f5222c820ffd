package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.base.BuggifyPoint;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.base.EffectQueue;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.base.limits.RecentSum;
import dev.dcore.kernel.internal.identity.SavedIdentity;
import dev.dcore.kernel.internal.membership.MembersSnapshot;
import dev.dcore.kernel.internal.membership.former.Fate;
import dev.dcore.kernel.internal.membership.former.FormerMembers;
import dev.dcore.kernel.internal.membership.stable.ViewFactory;
import dev.dcore.kernel.internal.membership.swim.DecodedClaim;
import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.internal.membership.swim.SwimInput;
import dev.dcore.kernel.internal.ports.AskOccupancy;
import dev.dcore.kernel.internal.ports.AskTransfers;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.NodeConfig;
import dev.dcore.kernel.internal.ports.Ports;
import dev.dcore.kernel.internal.ports.Pressure;
import dev.dcore.kernel.internal.ports.RuntimeInput;
import dev.dcore.kernel.internal.ports.RuntimeTrace;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.kernel.internal.replica.EraExchange;
import dev.dcore.kernel.internal.replica.Steps;
import dev.dcore.kernel.internal.replica.Survivors;
import dev.dcore.kernel.internal.replica.bootstrap.Founding;
import dev.dcore.kernel.internal.replica.bootstrap.Surroundings;
import dev.dcore.kernel.internal.replica.restore.Era;
import dev.dcore.kernel.internal.replica.voters.NamedVoters;
import dev.dcore.kernel.internal.replica.voters.VoterList;
import dev.dcore.kernel.internal.storage.SharedDisk;
import dev.dcore.kernel.internal.wire.RequestMessage;
import dev.dcore.kernel.internal.wire.RequestMessages;
import dev.dcore.kernel.internal.wire.TransportEvent;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.transport.Address;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The runtime of one node. It creates the node's protocols, and routes each input to them. It is
/// confined to the node's event loop, which calls [#step] with one input at a time.
///
/// Invariant: the node sends nothing until its saved state is loaded and its boot number (the count
/// of its starts) is durable. After it has halted, it ignores all inputs.
///
/// ```text
///   Start -> Boot (identity on disk) -> Membership (Swim, Stable) <-> FrameRouter -> Transport
///                                           |  membership events       ^
///                                           v                          |
///      Outlet <-- EventService, GroupPart, Services -------------------+
///                                                   (one Host for each Service)
/// ```
public final class NodeRuntime implements Loop {
  /// An alarm that is later than this shows a lack of CPU.
  private static final long LATE_NANOS_MIN = Duration.ofMillis(10).toNanos();

  /// A single pause counts for at most this much.
  private static final long LATE_NANOS_MAX = Duration.ofSeconds(2).toNanos();

  private final Ports ports;
  private final SharedDisk disk;
  private final Steps steps;
  private final Membership membership;
  private final Swim swim;
  private final Boot boot;
  private final MembersSnapshotter snapshotter;
  private final FormerMembers former;
  private final SeedCheck seeds;
  private final EventService events;
  private final GroupPart group;
  private final EffectQueue<Runnable> queue = new EffectQueue<>(this::run);
  private final Requests requests;
  private final Services services;
  private final Explanations explanations;
  private final Surveys surveys;
  private final GroupChanges changes;
  private final Resignations resignations;

  /// The components ("parts") that build on membership, in the order in which they receive events.
  private final List<Part> parts;

  private final FrameRouter router;
  private final StreamFailureLog streamFailures = new StreamFailureLog(this::trace);
  private final BuggifyPoint crashBetweenEffects;
  private long nowNanos = Long.MIN_VALUE;

  /// The time for which the alarm is set.
  private long alarmNanos = Long.MAX_VALUE;

  private long alarmSetNanos;
  private final RecentSum lateNanos = new RecentSum();

  /// The earliest deadline of the parts. It is cached because most alarms concern only membership.
  private long partsDeadlineNanos = Long.MIN_VALUE;

  private @Nullable SavedIdentity identity;
  private @Nullable MembersSnapshot savedMembers;
  private boolean started;

  /// Whether the node has been asked to leave, but is still closing its session or resigning as a
  /// voter.
  private boolean leaving;

  private boolean halted;

  /// @param choices the node's source of randomness
  /// @param factories the factories for additional services, in the order in which the services
  ///   start
  public NodeRuntime(
      NodeConfig config, Ports ports, Choices choices, List<Service.Factory> factories) {
    this(config, ports, choices, factories, DecodedClaim.Decoder.UNSHARED, ViewFactory.UNSHARED);
  }

  /// @param claimDecoder a decoder that lets the nodes in one process share decoded member
  ///   announcements
  /// @param views a factory that lets those nodes share stable membership views
  public NodeRuntime(
      NodeConfig config,
      Ports ports,
      Choices choices,
      List<Service.Factory> factories,
      DecodedClaim.Decoder claimDecoder,
      ViewFactory views) {
    this.ports = ports;
    this.disk = new SharedDisk(ports.disk());
    this.steps = new Steps(ports.tracer().wants(TraceEvent.Level.STEP), this::trace);
    this.boot = new Boot(disk, ports.entropy(), this::onBooted, this);
    this.membership =
        new Membership(
            this,
            config,
            ports,
            choices,
            claimDecoder,
            views,
            steps,
            boot::saveCluster,
            this::onMemberChanged,
            this::onViewChanged);
    this.swim = membership.swim();
    this.router = membership.router();
    this.seeds = new SeedCheck(this, swim, this::isWrittenOff, router, config.settings().address());
    this.events = new EventService(this, swim, router);
    this.group =
        new GroupPart(this, config, disk, ports.state(), swim, router, choices.of("raft"), steps);
    this.requests = requests(config.settings().address(), router);
    router.addStreams(
        RequestMessages.TABLE, (frame, _, message) -> onRequest(frame.sender(), message));
    this.services =
        new Services(
            this,
            swim,
            this::isWrittenOff,
            router,
            requests,
            queue,
            choices.of("services"),
            disk,
            config,
            this::startIfLoaded);
    this.former = new FormerMembers(services.host("former"), swim, config.swim(), new Followers());
    this.snapshotter = new MembersSnapshotter(this, disk, swim, former, this::onMembersLoaded);
    this.explanations = new Explanations(services.host("evidence"), swim, this);
    this.surveys = new Surveys(services.host("peers"), swim, this);
    this.changes =
        new GroupChanges(services.host("changes"), group::toReplica, group.electionNanos());
    this.resignations = new Resignations(services.host("departures"), group, group::labelOf);
    answerMonitoring(services.host("transfers"));
    group.useEraExchange(
        new EraExchange(services.host("eras"), seeds::wasForcedToLeave, this::onSuperseded));
    group.shareReplicas(services.host("upstream"));
    services.add(factories);
    this.parts = List.of(requests, snapshotter, events, group, services);
    this.crashBetweenEffects = choices.of("runtime").buggify("crash-between-effects", 0.000_02);
  }

  private Requests requests(Address self, FrameRouter frames) {
    return new Requests(
        self,
        this::nowNanos,
        frames::nextRequest,
        (to, ticket, message) -> frames.stream(to, ticket, RequestMessages.TABLE, message),
        (to, ticket, message) -> frames.data(to, ticket, RequestMessages.TABLE, message),
        queue::handle);
  }

  /// Takes one input and executes all effects that follow from it.
  ///
  /// @param now nanoseconds of a monotonic clock
  public void step(long now, RuntimeInput input) {
    Invariant.check(now >= nowNanos, "the monotonic clock went backwards");
    nowNanos = now;
    if (halted) {
      return;
    }
    switch (input) {
      case RuntimeInput.Start _ -> {
        snapshotter.load();
        services.load();
        boot.start();
      }
      case RuntimeInput.Woken _ -> onWoken();
      case RuntimeInput.Network(TransportEvent event) -> onNetwork(event);
      case RuntimeInput.Storage(var event) -> disk.completed(now, event);
      case RuntimeInput.Asked(Command command) -> onCommand(command);
      case RuntimeInput.Consulted consulted -> services.onConsulted(consulted);
      case RuntimeInput.TurnEnded _ -> {
        group.onTurnEnded();
        services.onTurnEnded();
        group.calls().flush();
        leaveIfReady();
        setAlarm();
      }
    }
    if (halted) {
      group.calls().flush(); // A halted node ignores TurnEnded, so send the pending replies now.
    }
  }

  /// Returns the size in bytes of this node's replica of the store, including its history. Returns
  /// 0 if the node has no replica, and `Long.MAX_VALUE` while the replica is being loaded.
  public long storeBytes() {
    return group.stateBytes();
  }

  /// Runs a step of a service, unless the node has halted.
  private void run(Runnable step) {
    if (!stopsHere()) {
      step.run();
    }
  }

  private void onWoken() {
    steps.want(ports.tracer().wants(TraceEvent.Level.STEP)); // A log's level can change.
    if (alarmNanos < nowNanos - LATE_NANOS_MIN && alarmSetNanos < nowNanos - LATE_NANOS_MIN) {
      lateNanos.add(
          nowNanos, Math.min(nowNanos - Math.max(alarmNanos, alarmSetNanos), LATE_NANOS_MAX));
    }
    alarmNanos = Long.MAX_VALUE;
    boolean more = true;
    while (more && !halted) {
      more = membership.fireNext();
    }
    if (!halted && nowNanos >= partsDeadlineNanos) {
      parts.forEach(Part::onWoken);
    }
  }

  /// Sets the alarm for the earliest deadline. This runs after every iteration of the event loop,
  /// so for speed it calls each part directly instead of iterating over [#parts].
  private void setAlarm() {
    long first = Math.min(requests.deadlineNanos(), snapshotter.deadlineNanos());
    first = Math.min(first, events.deadlineNanos());
    partsDeadlineNanos = Math.min(first, Math.min(group.deadlineNanos(), services.deadlineNanos()));
    long next = Math.min(partsDeadlineNanos, membership.deadlineNanos());
    if (next != alarmNanos && !halted) {
      alarmNanos = next;
      alarmSetNanos = nowNanos;
      ports.alarm().wakeAt(next);
    }
  }

  private void onNetwork(TransportEvent event) {
    switch (event) {
      case TransportEvent.DatagramReceived(Address from, byte[] bytes) ->
          router.receiveDatagram(from, bytes);
      case TransportEvent.StreamReceived received -> router.receiveStreamFrame(received);
      case TransportEvent.StreamFull(Address to, long ticket) -> {
        streamFailures.onRefused(nowNanos, to);
        parts.forEach(part -> part.onStreamFull(to, ticket));
      }
      // Nothing waits for this event: a message that a full stream refused is either retried by a
      // timer or has already failed.
      case TransportEvent.StreamWritable _ -> {}
      case TransportEvent.ConnectionRefused(Address to) -> group.onConnectionRefused(to);
      case TransportEvent.StreamClosed(Address to, String reason) -> {
        streamFailures.onClosed(nowNanos, to, reason, swim.aliveAt(to));
        membership.toSwim(new SwimInput.StreamClosed(to, reason));
        parts.forEach(part -> part.onStreamClosed(to, reason));
      }
    }
  }

  private void answerMonitoring(Host host) {
    host.answer(
        Pressure.Ask.class,
        (_, to) ->
            to.accept(
                new Pressure(
                    (double) lateNanos.at(nowNanos) / RecentSum.WINDOW_NANOS,
                    group.calls().shedCalls())));
    host.answer(
        Pressure.Shed.class,
        (shed, to) -> {
          group.calls().onShed(shed.calls());
          to.accept(true);
        });
    host.answer(AskTransfers.class, (_, to) -> to.accept(group.transfers()));
    host.answer(
        AskOccupancy.class,
        (_, to) ->
            to.accept(
                Stream.concat(swim.occupancy().stream(), group.occupancy().stream()).toList()));
  }

  private void onRequest(NodeId sender, RequestMessage message) {
    seeds.onMessage(sender, message);
    if (!swim.isSelf(sender)) {
      requests.onMessage(
          sender, identity == null ? NodeId.NONE : identity.identity().id(), message);
    }
  }

  private void onCommand(Command command) {
    switch (command) {
      case Command.Leave _ -> {
        if (started) {
          leaving = true;
          group.calls().close();
          resignations.resign();
          leaveIfReady();
        } else {
          halt("the node was asked to leave before it had started");
        }
      }
      case Command.Join(Address member) -> membership.toSwim(new SwimInput.Join(member));
      case Command.SetMetadata(var metadata) -> {
        membership.toSwim(new SwimInput.SetMetadata(metadata));
        snapshotter.onChange(true);
      }
      case Command.Drain(long ticket, boolean on) -> {
        membership.toSwim(new SwimInput.Drain(on));
        deliver(new Delivery.Drained(ticket, swim.phase()));
      }
      case Command.ForceLeave(long ticket, String name) -> {
        Member target = swim.member(name);
        if (target != null) {
          membership.toSwim(new SwimInput.ForceLeave(target.id()));
          services.ask(new Surroundings.GiveUp(target), _ -> {});
        }
        deliver(new Delivery.ForcedToLeave(ticket, target));
      }
      case Command.UseSeeds(var seeds, String trouble) -> {
        membership.toSwim(new SwimInput.SeedsFound(seeds, trouble));
        skipWrittenOffSeeds();
      }
      case Command.ListMembers(long ticket) ->
          deliver(new Delivery.Members(ticket, swim.members()));
      case Command.AskHealth(long ticket) ->
          deliver(new Delivery.Health(ticket, swim.viewAgreement(), swim.localHealth()));
      case Command.SendEvent send -> events.onSend(send);
      case Command.UseStore use -> group.onCommand(use);
      case Command.UseGroup(long ticket, var request)
          when !group.hasPrivateStore() && GroupChanges.isChange(request) ->
          changes.submit(request, answer -> deliver(new Delivery.GroupAnswered(ticket, answer)));
      case Command.OfGroup ofGroup -> group.onCommand(ofGroup, false);
      case Command.Prioritize(Command.OfGroup call) when !(call instanceof Command.UseGroup) ->
          group.onCommand(call, true);
      case Command.Prioritize(Command other) -> onCommand(other);
      case Command.Withdraw(long ticket) -> group.calls().withdraw(ticket);
      case Command.Explain explain -> queue.handle(() -> explanations.onExplain(explain));
      case Command.Survey survey -> queue.handle(() -> surveys.onSurvey(survey));
    }
  }

  private void onSuperseded() {
    deliver(new Delivery.ReplicaSuperseded());
  }

  private void leaveIfReady() {
    if (leaving && group.calls().closed() && !resignations.resigning()) {
      leaving = false;
      membership.toSwim(new SwimInput.Leave());
    }
  }

  private void onBooted(SavedIdentity savedIdentity) {
    NodeIdentity nodeIdentity = savedIdentity.identity();
    trace(new RuntimeTrace.Booted(nodeIdentity.id().toString(), nodeIdentity.boot()));
    identity = savedIdentity;
    startIfLoaded();
  }

  private void onMembersLoaded(MembersSnapshot snapshot) {
    savedMembers = snapshot;
    startIfLoaded();
  }

  /// Starts the node once its identity, its saved members and its services' data are all loaded, in
  /// whichever order.
  private void startIfLoaded() {
    SavedIdentity savedIdentity = identity;
    MembersSnapshot snapshot = savedMembers;
    if (savedIdentity != null && snapshot != null && services.loaded()) {
      NodeIdentity nodeIdentity = savedIdentity.identity();
      started = true;
      services.setIdentity(nodeIdentity);
      resignations.start(nodeIdentity.id());
      membership.prepare(nodeIdentity);
      // Start the parts before membership. If one of them fails to start, the node never joins the
      // cluster.
      parts.forEach(part -> part.start(nodeIdentity));
      membership.start(savedIdentity, snapshot);
      former.start();
      services.ask(new Questions.AskWhoCounts(), former::countBy);
      services.ask(new Survivors.Attach(former, changes::submit), _ -> {});
      services.ask(new NamedVoters.Attach(group), group::use);
      seeds.remember(snapshot);
      skipWrittenOffSeeds();
      services.ask(
          new Questions.SetUnreachableNodes(seeds::unreachedSeeds, seeds::formerMembers), _ -> {});
      services.startAll(nodeIdentity);
      services.ask(new VoterList.Watch(), this::onVoters);
      services.ask(
          new Surroundings.Attach(new NodeSurroundings(group, seeds, membership)), _ -> {});
      services.ask(new Era.Ask(), group::useEra);
      services.ask(
          new Founding.AskVoters(),
          first -> {
            membership.onStoreBootstrapped();
            group.useVoters(first);
          });
      router.open(() -> halted);
    }
  }

  private void onVoters(VoterList list) {
    former.useVoters(list.voters().stream().map(VoterList.Voter::id).toList());
    services.ask(new Questions.UseVoters(list), _ -> {});
  }

  private void onViewChanged(StableView view) {
    services.onStableView(view);
  }

  private void onMemberChanged(MemberEvent event) {
    Member member = event.member();
    switch (event.kind()) {
      case JOINED, DIED, LEFT, REVIVED, RESTARTED, REAPED -> {
        if (!swim.isSelf(member.id())) {
          // Saving is urgent only in a small cluster. In a large one, a single member hardly
          // matters for rejoining, and churn causes thousands of changes.
          snapshotter.onChange(swim.size() <= MembersSnapshot.LIVING_MAX);
        }
      }
      case SUSPECTED, REFUTED, UPDATED, REPLACED -> {}
    }
    switch (event.kind()) {
      case REAPED, REPLACED -> swim.paths().forget(member.id());
      case JOINED, DIED, LEFT, REVIVED, RESTARTED, SUSPECTED, REFUTED, UPDATED -> {}
    }
    former.onMember(event);
    deliver(new Delivery.MemberChanged(event));
    parts.forEach(part -> part.onMember(event));
    resignations.onMember(event);
  }

  private void skipWrittenOffSeeds() {
    if (swim.phase() == Phase.JOINING && seeds.areAllWrittenOff()) {
      membership.toSwim(new SwimInput.SeedsWrittenOff());
    }
  }

  private boolean isWrittenOff(NodeId id) {
    return former.isWrittenOff(id);
  }

  private final class Followers implements FormerMembers.Followers {
    @Override
    public void forceLeave(NodeId id) {
      membership.toSwim(new SwimInput.ForceLeave(id));
    }

    @Override
    public boolean isVoter(NodeId id) {
      return group.isVoter(id);
    }

    @Override
    public void onWrittenOff(Fate.Notice notice, boolean byOperator) {
      services.ask(notice, _ -> {});
      skipWrittenOffSeeds();
      Member member = swim.member(notice.id());
      if (member != null) {
        MemberEvent event = new MemberEvent(MemberEvent.Kind.UPDATED, member);
        services.onMember(event);
        if (byOperator) {
          services.ask(new Surroundings.GiveUp(member), _ -> {});
        }
      }
    }

    @Override
    public void save() {
      snapshotter.onChange(swim.size() <= MembersSnapshot.LIVING_MAX);
    }
  }

  // --------------------------------------------------------------------------------- for all parts

  @Override
  public long nowNanos() {
    return nowNanos;
  }

  @Override
  public long wallMillis() {
    return ports.alarm().wallMillis(nowNanos);
  }

  @Override
  public void deliver(Delivery delivery) {
    ports.outlet().deliver(delivery);
  }

  @Override
  public void trace(TraceEvent event) {
    if (ports.tracer().wants(event.level())) {
      ports.tracer().trace(nowNanos, event);
    }
  }

  @Override
  public void halt(String reason) {
    if (!halted) {
      halted = true;
      trace(new RuntimeTrace.Halted(reason));
      deliver(new Delivery.Failed(reason));
    }
  }

  /// Returns whether the node has halted. Components call this before each side effect, so the
  /// simulator may also inject a crash here.
  @Override
  public boolean stopsHere() {
    if (!halted && crashBetweenEffects.fires()) {
      halt("buggified: a crash between two effects");
    }
    return halted;
  }
}
