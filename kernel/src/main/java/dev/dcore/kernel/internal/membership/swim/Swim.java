package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.base.Protocol;
import dev.dcore.kernel.cluster.FailureDetector;
import dev.dcore.kernel.cluster.GossipPolicy;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.ProtocolRange;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.internal.membership.Members;
import dev.dcore.kernel.internal.membership.MembersSnapshot;
import dev.dcore.kernel.internal.membership.SeedList;
import dev.dcore.kernel.internal.membership.topology.PeerPaths;
import dev.dcore.kernel.transport.Address;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The membership protocol of one node: SWIM with Lifeguard's extensions. It routes each input to
/// its component, and drives the node's lifecycle ([Phase]).
///
/// Invariant: every [Claim] (SWIM's Alive) and [Accusation] (Suspect or Confirm) that arrives is
/// applied by [View], the local member list. Before its start, and once it is `DOWN`, the node
/// ignores messages and timers.
///
/// ```text
///            Received, TimerFired, StreamClosed, commands
///                              |
///        +-----------+---------+----------+-----------+
///        v           v                    v           v
///     Prober     Gossiper           AntiEntropy   PingResponder
///        |           |                    |
///        +-----------+----> View <--------+      every claim and accusation
///                            |
///               MemberTable, RumorQueue, ProbeOrder
/// ```
public final class Swim implements Protocol<SwimInput, SwimEffect>, Members {
  /// How long a node without seed addresses tries to reach the members that it remembers from its
  /// previous run. After this time it starts as a cluster of one.
  private static final long ALONE_AFTER_NANOS = Duration.ofSeconds(5).toNanos();

  /// The interval at which long-dead or departed members are removed from the list. They stay
  /// listed for hours, so a minute is precise enough.
  private static final long REAP_PERIOD_NANOS = Duration.ofMinutes(1).toNanos();

  private final SwimConfig config;
  private final Settings settings;
  private final Choice firstProbe;
  private final Choice remembered;
  private final Choice peer;
  private final SeedList seeds;
  private final Self self;
  private final LocalHealth health;
  private final PauseDetector pauses;
  private final View view;
  private final PeerPaths paths = new PeerPaths();
  private final GrayFailureDetector grayFailures;
  private final Prober prober;
  private final PingResponder responder;
  private final Gossiper gossiper;
  private final AntiEntropy antiEntropy;
  private boolean seedsWrittenOff;

  /// The settings of one node.
  ///
  /// @param name the node's name, which must be unique in its cluster
  /// @param address the node's advertised address
  /// @param seeds the addresses to join through. The node's own address is ignored. A node without
  ///   configured, discovered or remembered addresses starts a new cluster.
  /// @param seedsAwaited whether [SwimInput.SeedsFound] will supply more seeds
  /// @param protocol the protocol versions that the node supports
  /// @param coordinator see [Profile#coordinator]
  public record Settings(
      String name,
      Address address,
      Metadata metadata,
      List<Address> seeds,
      boolean seedsAwaited,
      ProtocolRange protocol,
      String coordinator) {
    /// The room that [Profile#BYTES_MAX] leaves for the name of a coordinator.
    private static final int COORDINATOR_BYTES_MAX = 32;

    public Settings {
      coordinator =
          coordinator
              .substring(0, Math.min(coordinator.length(), COORDINATOR_BYTES_MAX))
              .replaceAll("\\P{ASCII}", "?");
      seeds = List.copyOf(seeds);
    }

    /// Creates settings that name no coordinator.
    public Settings(
        String name,
        Address address,
        Metadata metadata,
        List<Address> seeds,
        boolean seedsAwaited,
        ProtocolRange protocol) {
      this(name, address, metadata, seeds, seedsAwaited, protocol, "");
    }

    /// Creates settings with a fixed list of seeds.
    public Settings(String name, Address address, Metadata metadata, List<Address> seeds) {
      this(name, address, metadata, seeds, false, ProtocolRange.OURS);
    }
  }

  /// Creates the protocol, which stays idle until it receives the `Start` input.
  ///
  /// @param decoder the decoder for claims. It may share the decoded objects with other nodes in
  ///   this process.
  public Swim(SwimConfig config, Settings settings, Choices choices, DecodedClaim.Decoder decoder) {
    this.config = config;
    this.settings = settings;
    this.seeds = new SeedList(settings.address(), settings.seeds(), settings.seedsAwaited());
    this.firstProbe = choices.choice("first-probe");
    this.remembered = choices.choice("remembered");
    this.peer = choices.choice("peer");
    this.self =
        new Self(
            new Profile(
                settings.name(),
                settings.address(),
                settings.metadata(),
                false,
                settings.protocol(),
                settings.coordinator()));
    this.health = new LocalHealth(config.healthScoreMax());
    this.pauses = new PauseDetector(config.stallNanos(), config.silenceNanos());
    this.view = new View(config, self, choices, decoder, health, pauses);
    Pings pings = new Pings(config, view, paths, choices);
    this.grayFailures = new GrayFailureDetector(config, view, pings, health, pauses);
    this.prober =
        new Prober(config, self, view, pings, paths, health, pauses, grayFailures, choices);
    this.responder = new PingResponder(config, self, view, pings, paths, choices);
    this.gossiper = new Gossiper(config, view, choices);
    this.antiEntropy = new AntiEntropy(config, self, view, seeds, choices);
  }

  @Override
  public void step(long nowNanos, SwimInput input, Effects<SwimEffect> effects) {
    Step step = new Step(nowNanos, effects);
    if (input instanceof SwimInput.Start start) {
      onStart(step, start.identity(), start.remembered(), start.settled());
      return;
    }
    if (input instanceof SwimInput.SeedsFound found) {
      onSeedsFound(step, found);
      return;
    }
    if (!self.started() || self.phase() == Phase.DOWN) {
      return;
    }
    switch (input) {
      case SwimInput.Start _, SwimInput.SeedsFound _ -> throw new AssertionError("handled above");
      case SwimInput.Received received -> onReceived(step, received);
      case SwimInput.TimerFired(SwimTimer timer, long deadline) -> onTimer(step, timer, deadline);
      case SwimInput.StreamClosed(Address to, String reason) -> {
        prober.onStreamClosed(step, to, reason);
        antiEntropy.onStreamClosed(step, to, reason);
      }
      case SwimInput.SetMetadata(Metadata metadata) -> onSetMetadata(step, metadata);
      case SwimInput.Join(Address member) -> onJoin(step, member);
      case SwimInput.Drain(boolean on) -> onDrain(step, on);
      case SwimInput.ForceLeave(NodeId member) -> view.forceLeave(step, member);
      case SwimInput.SeedsWrittenOff _ -> {
        seedsWrittenOff = true;
        step.timerIn(new SwimTimer.JoinAlone(), ALONE_AFTER_NANOS);
      }
      case SwimInput.StableMark(int mark) -> self.stableMark(mark);
      case SwimInput.Leave _ -> onLeave(step);
    }
    // Probe the members that other nodes have just begun to suspect. A slot is an index in the
    // member table.
    for (int slot : view.takeToObserve()) {
      prober.observe(step, slot);
    }
    gossiper.arm(step);
  }

  @Override
  public List<Member> members() {
    return self.started() ? view.members() : List.of();
  }

  @Override
  public @Nullable Member member(NodeId id) {
    return self.started() ? view.member(id) : null;
  }

  @Override
  public boolean isReplaced(NodeId id) {
    int slot = view.table().slot(id);
    return slot != MemberTable.NONE && view.table().isReplaced(slot);
  }

  /// Returns the member with this name or id, or null. Prefers a live member if several have the
  /// name.
  public @Nullable Member member(String nameOrId) {
    return self.started() ? view.member(nameOrId) : null;
  }

  /// Returns the evidence for the state of the member with this name or id, or null if it is
  /// unknown.
  public @Nullable Evidence evidence(long nowNanos, String nameOrId) {
    return self.phase() == Phase.DOWN ? null : view.evidence(nowNanos, nameOrId);
  }

  /// Returns whether an alive member has this address.
  public boolean aliveAt(Address address) {
    return view.aliveAt(address) != MemberTable.NONE;
  }

  /// Returns the configured and discovered seeds, without this node's own address.
  public List<Address> seeds() {
    return seeds.wanted();
  }

  /// Returns the seeds that this node has never reached and is still looking for. While its cluster
  /// is new, the node would merge with the cluster of such a seed.
  public List<Address> unmetSeeds() {
    return antiEntropy.unmet();
  }

  /// Restores the [#unmetSeeds] from before the node's restart, so that it keeps looking for them.
  /// Call it before the start.
  public void recallUnmetSeeds(List<Address> unmet) {
    antiEntropy.recall(unmet);
  }

  /// Returns whether this node is still waiting for seed addresses from a file or a DNS lookup.
  public boolean awaitsSeeds() {
    return seeds.isAwaited();
  }

  /// Records that a member has been in this state for longer than this process has seen, so that it
  /// is reaped on time. Does nothing if the member is in another state.
  public void backdate(NodeId id, MemberState state, long sinceNanos) {
    int slot = view.table().slot(id);
    if (slot != MemberTable.NONE && view.table().state(slot) == state) {
      view.table().backdate(slot, sinceNanos);
    }
  }

  /// Forgets a member that was reaped long ago.
  public void dropTombstone(NodeId id) {
    view.reaper().remove(id);
  }

  /// Returns this node's lifecycle phase.
  public Phase phase() {
    return self.phase();
  }

  /// Returns the state to persist across a restart.
  public MembersSnapshot snapshot() {
    return self.started()
        ? SnapshotBuilder.of(view, settings.metadata(), remembered)
        : MembersSnapshot.EMPTY;
  }

  /// Returns Lifeguard's local health score, which is 0 for a healthy node.
  public int localHealth() {
    return health.score();
  }

  /// Returns how well other members agree with this node's member list, from 0 to 1. Peers send a
  /// hash of their list, and this is the fraction of recent hashes that matched.
  public double viewAgreement() {
    return antiEntropy.agreement();
  }

  /// Returns whether this is the node's own id.
  public boolean isSelf(NodeId id) {
    return self.started() && self.id().equals(id);
  }

  /// Returns whether this node has asked to join, and awaits a welcome from another cluster.
  public boolean followsWelcome() {
    return antiEntropy.followsWelcome();
  }

  /// Returns how full the member table is.
  public List<Occupancy> occupancy() {
    return view.table().occupancy();
  }

  /// Returns the addresses that an operator has asked this node to join, and that have not replied.
  public List<Address> requestedJoins() {
    return antiEntropy.pending().requested();
  }

  /// Returns the number of live members, including this node.
  public int size() {
    return view.size();
  }

  /// Returns the addresses of up to `count` random live members other than this node.
  public List<Address> pickPeers(int count) {
    MemberTable table = view.table();
    return table.pick(count, peer, table::participates).stream().map(table::address).toList();
  }

  /// Replaces the failure detector. Call it at most once, before the start.
  public void use(FailureDetector detector) {
    view.suspicions().detector.replace(detector);
  }

  /// Replaces the gossip policy. Call it at most once, before the start.
  public void use(GossipPolicy policy) {
    gossiper.policy.replace(policy);
  }

  /// Returns the network measurements of this node's probes.
  public PeerPaths paths() {
    return paths;
  }

  private void onStart(
      Step step, NodeIdentity identity, MembersSnapshot snapshot, boolean wasMember) {
    Invariant.check(!self.started(), "the protocol was started twice");
    antiEntropy.remember(snapshot.living());
    self.start(identity, snapshot.own().atStart(settings.metadata()));
    SnapshotBuilder.restoreTombstones(snapshot, view.reaper());
    SnapshotBuilder.restoreGoneMembers(step, snapshot, view);
    view.publish(step, MemberEvent.Kind.JOINED);
    step.timerIn(new SwimTimer.ReapRound(), REAP_PERIOD_NANOS);
    step.timerIn(new SwimTimer.ProbePeriod(), firstProbe.between(1, config.probe().periodNanos()));
    view.suspicions().arm(step);
    antiEntropy.begin(step, wasMember);
    if (seeds.isEmpty()) {
      enter(step, Phase.UP);
      return;
    }
    enter(step, Phase.JOINING);
    if (seeds.onlyRemembered()) {
      step.timerIn(new SwimTimer.JoinAlone(), ALONE_AFTER_NANOS);
    }
    antiEntropy.join(step);
  }

  private void onSeedsFound(Step step, SwimInput.SeedsFound found) {
    seedsWrittenOff = false;
    boolean gotFirstSeeds = seeds.found(found.seeds(), found.trouble().isEmpty());
    step.trace(new SwimTrace.SeedsFound(found.seeds().size(), found.trouble()));
    if (!self.started()) {
      return;
    }
    antiEntropy.onSeedsFound();
    if (self.phase() != Phase.JOINING) {
      return;
    }
    if (seeds.isEmpty()) {
      finishJoining(step);
      return;
    }
    if (seeds.onlyRemembered()) {
      step.timerIn(new SwimTimer.JoinAlone(), ALONE_AFTER_NANOS);
    }
    if (!found.trouble().isEmpty()) {
      step.effects().add(new SwimEffect.PhaseChanged(Phase.JOINING, found.trouble()));
    } else if (gotFirstSeeds) {
      antiEntropy.join(step);
    }
  }

  private void onReceived(Step step, SwimInput.Received received) {
    long knownBoot = view.table().boot(received.sender());
    if (knownBoot > 0) {
      pauses.onMessage(step.nowNanos());
      if (received.boot() > knownBoot) {
        antiEntropy.onRestarted(step, received.sender());
      }
    }
    switch (received.message()) {
      case SwimMessage.Ping ping -> {
        view.onRumors(step, ping.rumors());
        antiEntropy.onDigest(step, received.sender(), ping.digest());
        onStableViewHash(step, received.sender(), ping.mark());
        responder.onPing(step, received.sender(), received.from(), ping);
      }
      case SwimMessage.Ack ack -> {
        view.onRumors(step, ack.rumors());
        antiEntropy.onDigest(step, received.sender(), ack.digest());
        // Only a direct ack, whose target field is 0, carries the hash of the stable view.
        if (ack.target() == 0) {
          onStableViewHash(step, received.sender(), ack.mark());
        }
        onAck(step, received.sender(), ack);
      }
      case SwimMessage.IndirectPing ping -> {
        view.onRumors(step, ping.rumors());
        responder.onIndirectPing(step, received.sender(), received.from(), ping);
      }
      case SwimMessage.Nack(long sequence) -> prober.onNack(sequence);
      case SwimMessage.Gossip(Rumors rumors) -> view.onRumors(step, rumors);
      case SwimMessage.StreamPing ping -> responder.onStreamPing(step, ping);
      case SwimMessage.StreamAck ack -> prober.onStreamAck(step, ack);
      case SwimMessage.Join join -> antiEntropy.onJoin(step, received.sender(), join);
      case SwimMessage.Welcome welcome -> onWelcome(step, received.sender(), welcome);
      case SwimMessage.Reconcile reconcile ->
          antiEntropy.onReconcile(step, received.sender(), reconcile);
      case SwimMessage.Twin twin -> {
        // A Twin message resolves a conflict between two nodes with the same id, so ignore it if
        // the sender's id differs from this node's.
        if (isSelf(received.sender())) {
          view.conflicts().onTwin(step, received.from(), twin);
        }
      }
      case SwimMessage.JoinRefused refused ->
          antiEntropy.onJoinRefused(step, received.sender(), received.from(), refused);
    }
  }

  /// Emits an effect if a peer's stable view differs from this node's. The stable view is the
  /// member list that the cluster has agreed on, and `mark` is a short hash of it.
  private void onStableViewHash(Step step, NodeId peer, int mark) {
    if (mark != self.stableMark()) {
      step.effects().add(new SwimEffect.PeerMarked(peer, mark));
    }
  }

  private void onAck(Step step, NodeId sender, SwimMessage.Ack ack) {
    if (grayFailures.onAck(sender, ack)) {
      prober.onFollowUpAck(step, sender);
    } else if (!responder.onAck(step, sender, ack)) {
      prober.onAck(step, sender, ack);
    }
  }

  private void onWelcome(Step step, NodeId sender, SwimMessage.Welcome welcome) {
    boolean merging = antiEntropy.pending().awaitsMerge();
    boolean admitted = antiEntropy.onWelcome(step, sender, welcome);
    if (!admitted) {
      return;
    }
    if (self.phase() == Phase.JOINING) {
      finishJoining(step);
      step.cancel(new SwimTimer.JoinAlone());
      antiEntropy.onJoined(step);
    } else if (!merging) {
      return;
    }
    view.rumors().add(self.claim());
    antiEntropy.catchUp(step);
  }

  private void onTimer(Step step, SwimTimer timer, long deadlineNanos) {
    long stalled = pauses.fired(step.nowNanos(), deadlineNanos);
    if (stalled > config.probe().periodNanos()) {
      step.trace(new SwimTrace.WokeLate(stalled));
      health.onPaused();
      prober.abandon(step);
      view.suspicions().restart(step);
    }
    switch (timer) {
      case SwimTimer.ProbePeriod _ -> {
        if (!isLeavingOrDown()) {
          prober.onPeriod(step, antiEntropy.diverged(step));
          SwimEffect.Halt lost = view.conflicts().nameLost(step.nowNanos());
          if (lost != null) {
            onLeave(step);
            step.effects().add(lost);
          }
        }
      }
      case SwimTimer.PingTimeout(long sequence) -> prober.onPingTimeout(step, sequence);
      case SwimTimer.ProbeDeadline(long sequence) -> prober.onDeadline(step, sequence);
      case SwimTimer.RelayTimeout(long sequence) -> responder.onRelayTimeout(step, sequence);
      case SwimTimer.FollowUp(NodeId member) -> grayFailures.onFollowUp(step, member);
      case SwimTimer.SuspicionRound _ -> onSuspicionRound(step);
      case SwimTimer.GossipRound _ -> {
        gossiper.onRound(step);
        if (isLeavingOrDown() && !view.rumors().holds(self.id())) {
          enter(step, Phase.DOWN);
        }
      }
      case SwimTimer.CatchUpRound _ -> {
        if (!isLeavingOrDown()) {
          antiEntropy.onCatchUpRound(step);
        }
      }
      case SwimTimer.ReconnectRound _ -> {
        if (!isLeavingOrDown()) {
          antiEntropy.onReconnectRound(step);
        }
      }
      case SwimTimer.JoinRetry _ -> onJoinRetry(step);
      case SwimTimer.ReapRound _ -> {
        view.reaper().reap(step, config);
        step.timerIn(new SwimTimer.ReapRound(), REAP_PERIOD_NANOS);
      }
      case SwimTimer.JoinAlone _ -> onJoinAlone(step);
      case SwimTimer.LeaveLinger _ -> enter(step, Phase.DOWN);
    }
  }

  /// Starts this node as a cluster of one, because no member remembered from its previous run has
  /// answered. Those members may be gone, or may start later and contact this node. The seed list
  /// can be empty here, because members that have already made contact are removed from it.
  private void onJoinAlone(Step step) {
    if (self.phase() == Phase.JOINING
        && (seeds.onlyRemembered() || seeds.isEmpty() || seedsWrittenOff)
        && !antiEntropy.stopsIfExcluded(step)) {
      finishJoining(step);
    }
  }

  private void finishJoining(Step step) {
    Invariant.check(self.phase() == Phase.JOINING, "the node is not joining");
    enter(step, Phase.UP);
    step.cancel(new SwimTimer.JoinRetry());
    // An operator's unanswered joins share that timer, and set it again.
    antiEntropy.retryRequests(step);
  }

  private void onJoinRetry(Step step) {
    if (!isLeavingOrDown()) {
      antiEntropy.retryRequests(step);
    }
    if (self.phase() == Phase.JOINING) {
      antiEntropy.join(step);
    }
  }

  private void onSuspicionRound(Step step) {
    int others = view.table().participants();
    pauses.expect(step.nowNanos(), others, others - view.suspicions().size());
    view.onSuspicionRound(step);
    for (int slot : view.suspicions().toPing(step, view.size())) {
      prober.pingSuspect(step, slot);
    }
  }

  private void onSetMetadata(Step step, Metadata metadata) {
    if (!isLeavingOrDown()) {
      view.rumors().add(self.updateMetadata(metadata));
      view.publish(step, MemberEvent.Kind.UPDATED);
    }
  }

  private void onJoin(Step step, Address member) {
    if (!isLeavingOrDown() && !member.equals(settings.address())) {
      antiEntropy.request(step, member);
    }
  }

  /// Starts or stops draining. A draining node declines new work, but remains a full member.
  private void onDrain(Step step, boolean on) {
    Phase currentPhase = self.phase();
    if (currentPhase != (on ? Phase.UP : Phase.DRAINING)) {
      return;
    }
    view.rumors().add(self.drain(on));
    enter(step, on ? Phase.DRAINING : Phase.UP);
    view.publish(step, MemberEvent.Kind.UPDATED);
  }

  private void onLeave(Step step) {
    if (isLeavingOrDown()) {
      return;
    }
    Claim leaveClaim = self.leave();
    view.publish(step, MemberEvent.Kind.LEFT);
    enter(step, Phase.LEAVING);
    boolean alone = view.size() == 1 && !antiEntropy.announceLeave(step);
    if (alone) {
      enter(step, Phase.DOWN);
      return;
    }
    view.rumors().add(leaveClaim);
    gossiper.spread(step);
    step.timerIn(new SwimTimer.LeaveLinger(), config.leaveLingerNanos());
  }

  private boolean isLeavingOrDown() {
    return self.phase().compareTo(Phase.LEAVING) >= 0;
  }

  private void enter(Step step, Phase phase) {
    self.phase(phase);
    Invariant.check(
        self.claim().left() == isLeavingOrDown(),
        "the node's claim must say whether it is leaving");
    if (phase == Phase.UP) {
      view.conflicts().up(step.nowNanos());
    }
    step.trace(new SwimTrace.PhaseEntered(phase.name().toLowerCase(Locale.ROOT)));
    step.effects().add(new SwimEffect.PhaseChanged(phase, ""));
  }
}
