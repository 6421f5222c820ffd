package dev.dcore.kernel.internal.membership.swim;

import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Detects gray failures: members that are reachable only indirectly or intermittently. SWIM never
/// removes such members, because they refute every suspicion in time.
///
/// After a direct ping times out, this class starts a *trial*, which is a short series of follow-up
/// pings. If most of them fail too, it gossips a [GrayReport]. A member that enough nodes report is
/// removed from the agreed member list (the stable view).
///
/// Invariant: a node reports nothing if it was paused during the pings or its [LocalHealth] is
/// poor, because the fault may be its own.
final class GrayFailureDetector {
  /// The number of follow-up pings after a direct ping has timed out.
  private static final int FOLLOW_UPS = 4;

  /// How many of them must fail to cause a [GrayReport].
  private static final int FAILURES_MIN = 3;

  /// Maximum number of concurrent [Trial]s. More simultaneous failures indicate a partition or a
  /// local fault, not a gray failure.
  private static final int TRIALS_MAX = 16;

  /// The worst local health score at which this node still reports others; lower scores are
  /// healthier. The limit is above 0 because ordinary packet loss already causes a score of 1.
  private static final int SCORE_MAX = 1;

  /// The follow-up pings to one member.
  private static final class Trial {
    final NodeId target;

    /// The value of [PauseDetector#pausedNanos] when the trial began. If it has changed since, this
    /// node was paused during the trial.
    final long pausedNanosAtStart;

    /// The sequence numbers of the pings without an ack.
    final List<Long> unanswered = new ArrayList<>();

    int sent;

    Trial(NodeId target, long pausedNanosAtStart) {
      this.target = target;
      this.pausedNanosAtStart = pausedNanosAtStart;
    }
  }

  private final SwimConfig config;
  private final View view;
  private final Pings pings;
  private final LocalHealth health;
  private final PauseDetector pauses;
  private final List<Trial> trials = new ArrayList<>();

  GrayFailureDetector(
      SwimConfig config, View view, Pings pings, LocalHealth health, PauseDetector pauses) {
    this.config = config;
    this.view = view;
    this.pings = pings;
    this.health = health;
    this.pauses = pauses;
  }

  /// Starts a trial, because the probe's direct ping timed out.
  void begin(Step step, Prober.Probe probe) {
    boolean mayStart =
        config.awareness() == SwimConfig.Awareness.FULL && trials.size() < TRIALS_MAX;
    if (mayStart && trial(probe.target) == null) {
      Trial trial = new Trial(probe.target, pauses.pausedNanos());
      trials.add(trial);
      ping(step, trial);
    }
  }

  /// Sends the next ping, or ends the trial.
  void onFollowUp(Step step, NodeId target) {
    Trial trial = trial(target);
    if (trial == null) {
      return;
    }
    if (trial.sent < FOLLOW_UPS && trial.pausedNanosAtStart == pauses.pausedNanos()) {
      ping(step, trial);
      return;
    }
    trials.remove(trial);
    boolean failed = trial.unanswered.size() >= FAILURES_MIN;
    boolean healthy =
        health.score() <= SCORE_MAX && trial.pausedNanosAtStart == pauses.pausedNanos();
    if (failed && healthy) {
      // Gossip a gray report about the target.
      view.doubt(step, target);
    }
  }

  /// Returns whether the ack answers a follow-up ping, and records it if so.
  boolean onAck(NodeId sender, SwimMessage.Ack ack) {
    Trial trial = trial(sender);
    // Only direct acks count. Their target field is 0, unlike that of an ack forwarded by a relay.
    return trial != null && ack.target() == 0 && trial.unanswered.remove(ack.sequence());
  }

  private void ping(Step step, Trial trial) {
    int slot = view.table().slot(trial.target);
    if (slot == MemberTable.NONE || !view.table().participates(slot)) {
      trials.remove(trial);
      return;
    }
    long sequence = pings.nextSequence();
    trial.sent++;
    trial.unanswered.add(sequence);
    step.datagram(
        view.table().address(slot), pings.ping(sequence, Pings.shortened(trial.target), slot));
    step.timerIn(new SwimTimer.FollowUp(trial.target), config.followUpNanos());
  }

  private @Nullable Trial trial(NodeId target) {
    for (Trial trial : trials) {
      if (trial.target.equals(target)) {
        return trial;
      }
    }
    return null;
  }
}
