package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.base.TimerQueue;
import dev.dcore.kernel.internal.identity.ClusterIds;
import dev.dcore.kernel.internal.identity.SavedIdentity;
import dev.dcore.kernel.internal.membership.ClusterMessages;
import dev.dcore.kernel.internal.membership.MembersSnapshot;
import dev.dcore.kernel.internal.membership.stable.Stable;
import dev.dcore.kernel.internal.membership.stable.StableEffect;
import dev.dcore.kernel.internal.membership.stable.StableInput;
import dev.dcore.kernel.internal.membership.stable.StableMessage;
import dev.dcore.kernel.internal.membership.stable.StableMessages;
import dev.dcore.kernel.internal.membership.stable.StableTimer;
import dev.dcore.kernel.internal.membership.stable.StableTrace;
import dev.dcore.kernel.internal.membership.stable.ViewFactory;
import dev.dcore.kernel.internal.membership.swim.DecodedClaim;
import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.internal.membership.swim.SwimEffect;
import dev.dcore.kernel.internal.membership.swim.SwimInput;
import dev.dcore.kernel.internal.membership.swim.SwimMessage;
import dev.dcore.kernel.internal.membership.swim.SwimMessages;
import dev.dcore.kernel.internal.membership.swim.SwimTimer;
import dev.dcore.kernel.internal.membership.swim.SwimTrace;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.ports.NodeConfig;
import dev.dcore.kernel.internal.ports.Ports;
import dev.dcore.kernel.internal.ports.RuntimeTrace;
import dev.dcore.kernel.internal.replica.Steps;
import dev.dcore.kernel.transport.Address;
import java.util.function.Consumer;

/// Runs a node's membership protocols and executes their effects. [Swim] does failure detection and
/// gossip, [Stable] agrees on a member list, and [ClusterIdGuard] tracks the cluster's id. All
/// other components of the node build on this one.
///
/// Invariant: if an effect of one protocol is an input to the other, that input is processed
/// completely before the next effect. The order of events is therefore the same in production and
/// in the simulator.
final class Membership {
  private final Loop loop;
  private final Steps steps;
  private final Consumer<MemberEvent> onMemberChanged;
  private final Consumer<StableView> onViewChanged;
  private final Swim swim;
  private final Stable stable;
  private final ClusterIdGuard clusterIdGuard;
  private final SeedBeacon beacon;
  private final NodeConfig config;
  private final FrameRouter router;
  private final long firstRequestId;
  private final FrameRouter.Family<StableMessage> stableMessages;
  private final Effects<SwimEffect> swimEffects = this::execute;
  private final Effects<StableEffect> stableEffects = this::execute;
  private final TimerQueue<SwimTimer> swimTimers = new TimerQueue<>();
  private final TimerQueue<StableTimer> stableTimers = new TimerQueue<>();

  /// @param saveClusterIds writes the cluster's ids to the disk
  /// @param onMemberChanged receives each membership event before [Stable] does
  Membership(
      Loop loop,
      NodeConfig config,
      Ports ports,
      Choices choices,
      DecodedClaim.Decoder claims,
      ViewFactory views,
      Steps steps,
      Consumer<ClusterIds> saveClusterIds,
      Consumer<MemberEvent> onMemberChanged,
      Consumer<StableView> onViewChanged) {
    this.loop = loop;
    this.steps = steps;
    this.onMemberChanged = onMemberChanged;
    this.onViewChanged = onViewChanged;
    this.swim = new Swim(config.swim(), config.settings(), choices.of("swim"), claims);
    this.stable = new Stable(swim, choices.of("stable"), views);
    this.clusterIdGuard =
        new ClusterIdGuard(
            swim, loop::nowNanos, this::sendClusterIds, this::streamClusterIds, saveClusterIds);
    this.beacon = new SeedBeacon(swim, clusterIdGuard::sendBeacon);
    this.config = config;
    this.router =
        new FrameRouter(
            config.cluster(),
            config.settings().address(),
            ports.transport(),
            ports.seals(),
            clusterIdGuard,
            (from, reason) -> loop.trace(new RuntimeTrace.FrameDropped(from.toString(), reason)));
    this.firstRequestId = choices.choice("first-request").bits();
    this.stableMessages =
        new FrameRouter.Family<>(
            StableMessages.TABLE,
            StableMessages::onDatagrams,
            StableMessages::onStreams,
            (frame, _, message) -> toStable(new StableInput.Received(frame.sender(), message)));
    router.add(
        new FrameRouter.Family<>(
            SwimMessages.TABLE,
            SwimMessages::isDatagram,
            code -> !SwimMessages.isDatagram(code),
            (frame, from, message) ->
                toSwim(new SwimInput.Received(frame.sender(), frame.boot(), from, message))));
    router.add(stableMessages);
    router.add(
        new FrameRouter.Family<>(
            ClusterMessages.TABLE,
            _ -> true,
            _ -> true,
            (frame, _, ids) -> clusterIdGuard.onIdsReceived(frame.sender(), ids)));
  }

  Swim swim() {
    return swim;
  }

  FrameRouter router() {
    return router;
  }

  /// Sets the node's identity. Frames may be sent from now on.
  void prepare(NodeIdentity nodeIdentity) {
    router.setIdentity(nodeIdentity, firstRequestId);
    toStable(new StableInput.Start(nodeIdentity));
  }

  /// Starts to join the cluster.
  void start(SavedIdentity savedIdentity, MembersSnapshot snapshot) {
    NodeId self = savedIdentity.identity().id();
    GroupConfig group = config.group();
    boolean mayBringStore =
        group != null && group.replica() && (group.awaitsVoters() || group.voters().contains(self));
    clusterIdGuard.start(savedIdentity, snapshot, mayBringStore);
    beacon.start(self, loop.nowNanos());
    // A node is "settled" if it remembers both members and a cluster id. A settled node stays in
    // its cluster. Any other node joins the cluster of its seeds, as on its first start.
    boolean knowsMembers = !snapshot.living().isEmpty() || !snapshot.tombstones().isEmpty();
    boolean settled = knowsMembers && !savedIdentity.cluster().equals(ClusterIds.NONE);
    toSwim(new SwimInput.Start(savedIdentity.identity(), snapshot, settled));
  }

  /// @param expected the number of nodes that the bootstrap waits for
  void onAwaitingBootstrap(int expected) {
    // A node that names no seed and expects nobody else is told to begin a store at once.
    Swim.Settings settings = config.settings();
    clusterIdGuard.onAwaitingBootstrap(
        expected != 1 || !settings.seeds().isEmpty() || settings.seedsAwaited());
  }

  void onBringingNoStore() {
    clusterIdGuard.onBringingNoStore();
  }

  boolean delaysBootstrap() {
    return clusterIdGuard.delaysBootstrap();
  }

  void onStoreBootstrapped() {
    clusterIdGuard.onStoreBootstrapped(loop.nowNanos());
  }

  long deadlineNanos() {
    return Math.min(
        beacon.deadlineNanos(),
        Math.min(swimTimers.nextDeadlineNanos(), stableTimers.nextDeadlineNanos()));
  }

  /// Fires at most one timer that is due, and returns whether there was one.
  boolean fireNext() {
    beacon.sendIfDue(loop.nowNanos());
    TimerQueue.Due<SwimTimer> timer = swimTimers.poll(loop.nowNanos());
    if (timer != null) {
      clusterIdGuard.establishIfDue(loop.nowNanos());
      toSwim(new SwimInput.TimerFired(timer.key(), timer.deadlineNanos()));
      return true;
    }
    TimerQueue.Due<StableTimer> stableTimer = stableTimers.poll(loop.nowNanos());
    if (stableTimer != null) {
      toStable(new StableInput.TimerFired(stableTimer.key()));
    }
    return stableTimer != null;
  }

  void toSwim(SwimInput input) {
    steps.input(swim, input);
    swim.step(loop.nowNanos(), input, swimEffects);
  }

  private void toStable(StableInput input) {
    steps.input(stable, input);
    stable.step(loop.nowNanos(), input, stableEffects);
  }

  private void sendClusterIds(Address to, ClusterIds ids) {
    router.datagram(to, ClusterMessages.TABLE, ids);
  }

  private void streamClusterIds(Address to, ClusterIds ids) {
    router.stream(to, 0, ClusterMessages.TABLE, ids);
  }

  private void stream(Address to, SwimMessage message) {
    Introduction introduction = clusterIdGuard.introduction(to, message);
    if (introduction == null) {
      router.stream(to, 0, SwimMessages.TABLE, message);
    } else {
      SwimMessage sent =
          message instanceof SwimMessage.Join join
              ? new SwimMessage.Join(join.claim(), false)
              : message;
      router.stream(to, SwimMessages.TABLE, sent, Introduction.CODEC.encode(introduction));
    }
  }

  /// Executes an effect, unless `stopsHere` reports that the node has halted. The calls to `steps`
  /// only trace the effect.
  private void execute(SwimEffect effect) {
    if (loop.stopsHere()) {
      return;
    }
    switch (effect) {
      case SwimEffect.SendDatagram(Address to, SwimMessage message) -> {
        steps.effect(message, "Transport.sendDatagram");
        router.datagram(to, SwimMessages.TABLE, message);
      }
      case SwimEffect.SendStream(Address to, SwimMessage message) -> {
        steps.effect(message, "Transport.sendStream");
        stream(to, message);
      }
      case SwimEffect.SetTimer(SwimTimer timer, long deadline) -> {
        steps.effect(timer, "TimerQueue.set");
        swimTimers.set(timer, deadline);
      }
      case SwimEffect.CancelTimer(SwimTimer timer) -> {
        steps.effect(timer, "TimerQueue.cancel");
        swimTimers.cancel(timer);
      }
      case SwimEffect.Doubted(NodeId target, long incarnation, NodeId doubter) ->
          toStable(new StableInput.Doubted(doubter, target, incarnation));
      case SwimEffect.PeerMarked(NodeId peer, int mark) ->
          toStable(new StableInput.PeerMarked(peer, mark));
      case SwimEffect.MemberChanged(MemberEvent event) -> {
        clusterIdGuard.onMember(event.member());
        onMemberChanged.accept(event);
        toStable(new StableInput.MemberChanged(event));
      }
      case SwimEffect.Halt(String reason) -> loop.halt(reason);
      case SwimEffect.PhaseChanged(Phase phase, String detail) -> {
        if (phase == Phase.UP) {
          clusterIdGuard.onUp(loop.nowNanos());
        }
        toStable(new StableInput.PhaseChanged(phase));
        loop.deliver(new Delivery.PhaseChanged(phase, detail));
      }
      case SwimEffect.JoinRefused(String reason) -> loop.deliver(new Delivery.JoinRefused(reason));
      case SwimEffect.Trace(SwimTrace event) -> loop.trace(event);
    }
  }

  private void execute(StableEffect effect) {
    if (loop.stopsHere()) {
      return;
    }
    switch (effect) {
      case StableEffect.Send(Address to, StableMessage message) -> {
        steps.effect(message, "Transport.send");
        router.send(to, stableMessages, message);
      }
      case StableEffect.SetTimer(StableTimer timer, long deadline) ->
          stableTimers.set(timer, deadline);
      case StableEffect.CancelTimer(StableTimer timer) -> stableTimers.cancel(timer);
      case StableEffect.ViewChanged(StableView view, boolean member) -> {
        toSwim(new SwimInput.StableMark(view.mark()));
        loop.deliver(new Delivery.StableViewChanged(view, member));
        onViewChanged.accept(view);
      }
      case StableEffect.Trace(StableTrace event) -> loop.trace(event);
    }
  }
}
