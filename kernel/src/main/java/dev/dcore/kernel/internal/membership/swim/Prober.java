package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.internal.membership.topology.Coordinate;
import dev.dcore.kernel.internal.membership.topology.PeerPaths;
import dev.dcore.kernel.transport.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// The probing side of SWIM's failure detector (section 3.1 of the SWIM paper). Each period it
/// pings one member. If no ack arrives in time, it sends indirect pings through other members
/// (*relays*) and, like HashiCorp's memberlist, a ping on a TCP stream. If those fail too, it
/// suspects the member. It also starts extra probes when another node suspects a member, or when a
/// stream breaks. A *slot* is a member's index in the member table.
///
/// Invariant: at most one probe per member is in flight. The suspicion from a failed probe applies
/// only to the incarnation that the member had when the probe began.
final class Prober {
  /// Maximum number of concurrent probes. Reaching it indicates a network partition. Further probes
  /// are skipped, and their targets are probed later on the regular schedule.
  private static final int PROBES_MAX = 64;

  /// For this many periods after the cluster has grown, a pause of this process suggests that all
  /// members are busy with TLS handshakes.
  private static final int JOIN_PERIODS = 10;

  /// A direct ping then gets this many more periods, because a TCP ping would add two handshakes.
  private static final int BUSY_PERIODS = 2;

  /// Up to this many members, even a full mesh needs few handshakes.
  private static final int FEW_MEMBERS = 7;

  /// A probe in flight. The name, address and incarnation are those of the target when the probe
  /// began.
  static final class Probe {
    final NodeId target;
    final String name;
    final Address address;
    final long incarnation;
    final long sequence;
    final Evidence.Log log = new Evidence.Log();
    private final long startedNanos;

    /// The total time for which this process had been paused ([PauseDetector#pausedNanos]) when the
    /// probe's timeout was last checked.
    private long pausedNanos;

    /// Whether the direct ping has timed out and the indirect phase has begun.
    private boolean escalated;

    /// Whether the direct ping has been given its [#BUSY_PERIODS].
    private boolean prolonged;

    /// Whether the probe only checks another node's suspicion.
    private boolean observes;

    private int relaysAsked;
    private int nacks;

    Probe(MemberTable table, int slot, long sequence, long startedNanos, long pausedNanos) {
      this.target = table.id(slot);
      this.name = table.name(slot);
      this.address = table.address(slot);
      this.incarnation = table.incarnation(slot);
      this.sequence = sequence;
      this.startedNanos = startedNanos;
      this.pausedNanos = pausedNanos;
    }
  }

  /// The path on which an ack arrived.
  private enum AckPath {
    DIRECT("direct"),
    RELAY("relay"),
    STREAM("stream"),
    /// In reply to a follow-up ping of the [GrayFailureDetector].
    FOLLOW_UP("direct, later");

    /// The name of this path in trace events.
    final String label;

    AckPath(String label) {
      this.label = label;
    }
  }

  private final SwimConfig config;
  private final Self self;
  private final View view;
  private final Pings pings;
  private final PeerPaths paths;
  private final LocalHealth health;
  private final PauseDetector pauses;
  private final GrayFailureDetector grayFailures;
  private final Choice relayChoice;
  private final List<Probe> probes = new ArrayList<>();

  /// The largest size that the cluster has had at the start of a period.
  private int sizeMax = 1;

  private int joinPeriodsLeft;

  /// The value of [PauseDetector#pausedNanos] before the cluster began to grow.
  private long pausedBeforeJoinNanos;

  Prober(
      SwimConfig config,
      Self self,
      View view,
      Pings pings,
      PeerPaths paths,
      LocalHealth health,
      PauseDetector pauses,
      GrayFailureDetector grayFailures,
      Choices choices) {
    this.paths = paths;
    this.config = config;
    this.self = self;
    this.view = view;
    this.pings = pings;
    this.health = health;
    this.pauses = pauses;
    this.grayFailures = grayFailures;
    this.relayChoice = choices.choice("relay");
  }

  /// Starts a protocol period.
  ///
  /// @param diverged whether the nodes' member lists differ (see [AntiEntropy#diverged]). The probe
  ///   schedule may then leave some members unprobed, so the target is chosen at random instead
  void onPeriod(Step step, boolean diverged) {
    trackGrowth();
    ProbeOrder order = view.order();
    order.schedule().advance();
    boolean scheduled = config.probe().scheduled() && !diverged;
    int target = scheduled ? order.scheduled() : order.random();
    if (target != MemberTable.NONE) {
      start(step, target, false);
    }
    step.timerIn(new SwimTimer.ProbePeriod(), health.scale(config.probe().periodNanos()));
  }

  private void trackGrowth() {
    joinPeriodsLeft = view.size() > sizeMax ? JOIN_PERIODS : Math.max(0, joinPeriodsLeft - 1);
    sizeMax = Math.max(sizeMax, view.size());
    if (joinPeriodsLeft == 0) {
      pausedBeforeJoinNanos = pauses.pausedNanos();
    }
  }

  /// Called when another node suspects a member. A hash selects a few nodes as observers, and if
  /// this node is one of them, it probes the suspect at once. The suspect thus learns of the
  /// suspicion quickly, and the suspicion is soon confirmed or refuted.
  void observe(Step step, int slot) {
    long hash =
        Mix.combine(
            Mix.combine(self.id().low(), view.table().id(slot).low()),
            view.table().incarnation(slot));
    boolean chosen = Math.unsignedMultiplyHigh(hash, view.size()) < config.suspicion().observers();
    if (chosen) {
      start(step, slot, true);
    }
  }

  /// Pings a suspect before the suspicion times out. If the suspect is alive, its ack carries the
  /// refutation that this node may have missed. A missing ack has no effect.
  void pingSuspect(Step step, int slot) {
    MemberTable table = view.table();
    long target = Pings.shortened(table.id(slot));
    step.datagram(table.address(slot), pings.ping(pings.nextSequence(), target, slot));
  }

  /// Cancels the probes in flight after this process was paused. An ack that was missed during the
  /// pause does not show that the target has failed.
  void abandon(Step step) {
    for (Probe probe : probes) {
      cancel(step, probe);
    }
    probes.clear();
  }

  /// Escalates a probe to the indirect phase.
  void onPingTimeout(Step step, long sequence) {
    Probe probe = find(sequence);
    if (probe == null || probe.escalated) {
      return;
    }
    SwimTimer timer = new SwimTimer.PingTimeout(sequence);
    if (extendForPause(step, probe, timer)) {
      return;
    }
    if (!probe.prolonged && isBusyWithJoins()) {
      probe.prolonged = true;
      step.timerIn(timer, BUSY_PERIODS * config.probe().periodNanos());
      return;
    }
    probe.escalated = true;
    paths.missed(step.nowNanos(), probe.target);
    Evidence.Log log = probe.log;
    log.add(probe.startedNanos, Evidence.Kind.PING_SENT, "", probe.address.toString());
    log.add(step.nowNanos(), Evidence.Kind.PING_TIMED_OUT, "", probe.address.toString());
    String names = askRelays(step, probe);
    // A TCP ping costs the target two handshakes, and the accuser has tried one already.
    if (config.probe().stream() && !probe.observes) {
      log.add(step.nowNanos(), Evidence.Kind.STREAM_TRIED, "", probe.address.toString());
      step.stream(
          probe.address,
          new SwimMessage.StreamPing(sequence, probe.target, self.profile().address()));
    }
    step.trace(new SwimTrace.ProbeEscalated(probe.name, sequence, names));
    step.timerIn(
        new SwimTimer.ProbeDeadline(sequence), health.scale(config.probe().indirectNanos()));
    grayFailures.begin(step, probe);
  }

  /// Fails a probe, and suspects its target.
  void onDeadline(Step step, long sequence) {
    Probe probe = find(sequence);
    if (probe == null || extendForPause(step, probe, new SwimTimer.ProbeDeadline(sequence))) {
      return;
    }
    Invariant.check(probe.escalated, "a probe fails only after its indirect pings");
    probes.remove(probe);
    if (config.nacks() && probe.relaysAsked > 0) {
      health.onProbeFailed(Math.max(0, probe.relaysAsked - probe.nacks));
    } else {
      // No nacks were expected, so it is unknown whether this node or the target is at fault.
      health.onProbeFailedWithoutNacks();
    }
    probe.log.add(step.nowNanos(), Evidence.Kind.NO_ANSWER, "", "in time on any path");
    step.trace(new SwimTrace.ProbeFailed(probe.name, sequence));
    view.onProbeFailed(step, probe);
  }

  /// Counts a relay's nack, which shows that this node can reach the relay.
  void onNack(long sequence) {
    Probe probe = find(sequence);
    if (probe != null) {
      probe.nacks++;
    }
  }

  void onAck(Step step, NodeId sender, SwimMessage.Ack ack) {
    // The target field is 0 if the target itself sent the ack. A relay fills in the target's id.
    boolean direct = ack.target() == 0;
    long target = direct ? Pings.shortened(sender) : ack.target();
    complete(
        step, ack.sequence(), target, direct ? AckPath.DIRECT : AckPath.RELAY, ack.coordinate());
  }

  void onStreamAck(Step step, SwimMessage.StreamAck ack) {
    complete(step, ack.sequence(), Pings.shortened(ack.target()), AckPath.STREAM, null);
  }

  /// A broken stream suggests that the peer has crashed. It triggers a probe, but never a suspicion
  /// by itself.
  void onStreamClosed(Step step, Address to, String reason) {
    boolean probed = false;
    for (Probe probe : probes) {
      if (probe.address.equals(to)) {
        probed = true;
        if (probe.escalated) {
          probe.log.add(step.nowNanos(), Evidence.Kind.STREAM_FAILED, "", reason);
        }
      }
    }
    if (config.probe().hints() && !probed) {
      int slot = view.aliveAt(to);
      if (slot != MemberTable.NONE) {
        start(step, slot, false);
      }
    }
  }

  /// Completes a probe whose target has acked a follow-up ping of the [GrayFailureDetector].
  void onFollowUpAck(Step step, NodeId target) {
    for (Probe probe : probes) {
      if (probe.target.equals(target)) {
        complete(step, probe.sequence, Pings.shortened(target), AckPath.FOLLOW_UP, null);
        return;
      }
    }
  }

  private void start(Step step, int slot, boolean observes) {
    NodeId target = view.table().id(slot);
    Invariant.check(!target.equals(self.id()), "a node does not probe itself");
    if (probes.size() >= PROBES_MAX || isProbed(target)) {
      return;
    }
    Probe probe =
        new Probe(view.table(), slot, pings.nextSequence(), step.nowNanos(), pauses.pausedNanos());
    probe.observes = observes;
    probes.add(probe);
    step.trace(new SwimTrace.ProbeStarted(probe.name, probe.sequence));
    step.datagram(probe.address, pings.ping(probe.sequence, Pings.shortened(target), slot));
    step.timerIn(
        new SwimTimer.PingTimeout(probe.sequence),
        health.scale(config.probe().timeoutNanos()) + 2 * pauses.lagNanos(step.nowNanos()));
  }

  private boolean isBusyWithJoins() {
    return sizeMax > FEW_MEMBERS
        && joinPeriodsLeft > 0
        && pauses.pausedNanos() > pausedBeforeJoinNanos;
  }

  private String askRelays(Step step, Probe probe) {
    MemberTable table = view.table();
    int target = table.slot(probe.target);
    StringJoiner names = new StringJoiner(",");
    for (int relay :
        table.pick(
            config.probe().relays(),
            relayChoice,
            slot -> slot != target && table.participates(slot))) {
      names.add(table.name(relay));
      probe.log.add(step.nowNanos(), Evidence.Kind.RELAY_ASKED, table.name(relay), "");
      probe.relaysAsked++;
      step.datagram(table.address(relay), pings.indirect(probe, relay));
    }
    return names.toString();
  }

  /// If this process was paused since the last check, extends the timer by the pause, up to one
  /// ping timeout.
  ///
  /// @return whether the timer was extended
  private boolean extendForPause(Step step, Probe probe, SwimTimer timer) {
    long newPauseNanos = pauses.pausedNanos() - probe.pausedNanos;
    probe.pausedNanos = pauses.pausedNanos();
    if (newPauseNanos > 0) {
      step.timerIn(timer, Math.min(newPauseNanos, health.scale(config.probe().timeoutNanos())));
    }
    return newPauseNanos > 0;
  }

  /// Completes the probe that an ack belongs to, if that probe is still in flight.
  private void complete(
      Step step, long sequence, long target, AckPath path, @Nullable Coordinate coordinate) {
    Probe probe = find(sequence);
    if (probe == null || Pings.shortened(probe.target) != target) {
      return;
    }
    probes.remove(probe);
    cancel(step, probe);
    health.onProbeSucceeded();
    long rtt = step.nowNanos() - probe.startedNanos;
    if (path == AckPath.DIRECT) {
      int slot = view.table().slot(probe.target);
      if (slot != MemberTable.NONE) {
        view.table().rttNanos(slot, rtt);
        paths.answered(step.nowNanos(), self.id(), probe.target, rtt, coordinate);
      }
    }
    step.trace(new SwimTrace.ProbeAnswered(probe.name, sequence, path.label, rtt));
  }

  private static void cancel(Step step, Probe probe) {
    step.cancel(
        probe.escalated
            ? new SwimTimer.ProbeDeadline(probe.sequence)
            : new SwimTimer.PingTimeout(probe.sequence));
  }

  private boolean isProbed(NodeId target) {
    for (Probe probe : probes) {
      if (probe.target.equals(target)) {
        return true;
      }
    }
    return false;
  }

  private @Nullable Probe find(long sequence) {
    for (Probe probe : probes) {
      if (probe.sequence == sequence) {
        return probe;
      }
    }
    return null;
  }
}
