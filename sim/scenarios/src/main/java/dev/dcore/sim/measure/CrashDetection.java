package dev.dcore.sim.measure;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.sim.runtime.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// Measures failure detection: the time until a crashed machine is suspected, declared dead, and
/// known to be dead by all nodes.
///
/// In each round, a few machines lose power at random moments of one probe period, and restart once
/// all nodes know of the crashes. The next round waits for the member lists to converge. One
/// cluster thus yields many samples, each from a steady state.
@Internal
public final class CrashDetection {
  /// Stands for an event that did not happen within the limit.
  public static final long NEVER = Long.MAX_VALUE;

  /// The time limit for all nodes to detect a crash. It suffices even for the slowest configuration
  /// that is measured.
  private static final long LIMIT_NANOS = Duration.ofMinutes(3).toNanos();

  /// How long a round waits for the member lists to converge before it starts anyway.
  private static final long SETTLE_NANOS_MAX = Duration.ofMinutes(2).toNanos();

  /// An extra wait after convergence, for gossip to die down.
  private static final long REST_NANOS = Duration.ofSeconds(3).toNanos();

  private static final long POLL_NANOS = Duration.ofMillis(10).toNanos();

  /// Each round crashes `cluster size / MEMBERS_PER_CRASH` members, and at least one. With so few
  /// victims, a member hardly ever crashes together with the node that probes it.
  private static final int MEMBERS_PER_CRASH = 400;

  /// The detection times of one crash. Each is measured from the crash, and is [#NEVER] if the
  /// event did not happen within the time limit.
  ///
  /// @param suspectedNanos the time until the first node suspected the member
  /// @param diedNanos the time until the first node declared the member dead
  /// @param allKnowNanos the time until all surviving nodes considered it dead
  public record Sample(long suspectedNanos, long diedNanos, long allKnowNanos) {}

  private final MeasuredCluster cluster;
  private final Choice victimChoice;
  private final Choice momentChoice;
  private final List<Sample> samples = new ArrayList<>();
  private final List<CrashTracker> currentCrashes = new ArrayList<>();

  public CrashDetection(MeasuredCluster cluster) {
    this.cluster = cluster;
    Choices choices = cluster.choices("crash");
    this.victimChoice = choices.choice("victim");
    this.momentChoice = choices.choice("moment");
  }

  /// Runs the measurement. Call it once.
  ///
  /// @param crashes the number of crashes
  /// @return one sample per crash, in no particular order
  public List<Sample> run(int crashes) {
    int crashesPerRound = Math.max(1, cluster.simulation().processes().size() / MEMBERS_PER_CRASH);
    while (samples.size() < crashes) {
      cluster.awaitOneView(SETTLE_NANOS_MAX);
      cluster.simulation().runFor(REST_NANOS);
      crash(Math.min(crashesPerRound, crashes - samples.size()));
    }
    return samples;
  }

  /// Runs one round: crashes this many machines, waits for their detection, and restarts them.
  private void crash(int count) {
    long period = cluster.config().probe().periodNanos();
    for (int i = 0; i < count; i++) {
      long at = momentChoice.between(0, period - 1);
      cluster.simulation().queue().in(at, () -> crash(pick()));
    }
    long limit = cluster.now() + period + LIMIT_NANOS;
    cluster.simulation().runFor(period);
    while (cluster.now() < limit && !currentCrashes.stream().allMatch(CrashTracker::isKnownToAll)) {
      cluster.simulation().runFor(POLL_NANOS);
    }
    for (CrashTracker each : currentCrashes) {
      cluster.watch().unlisten(each);
      samples.add(each.sample());
      each.victim.start();
    }
    currentCrashes.clear();
  }

  private void crash(SimProcess victim) {
    victim.losePower();
    CrashTracker tracker = new CrashTracker(victim);
    cluster.watch().listen(tracker);
    currentCrashes.add(tracker);
  }

  /// Picks a running node that a majority lists as a member. Spares the seed node, through which
  /// the others rejoin.
  private SimProcess pick() {
    List<SimProcess> processes = cluster.simulation().processes();
    while (true) {
      SimProcess process = processes.get(1 + victimChoice.below(processes.size() - 1));
      if (process.running() && knownByMajority(process.index())) {
        return process;
      }
    }
  }

  private boolean knownByMajority(int subject) {
    int observers = 0;
    List<SimProcess> processes = cluster.simulation().processes();
    for (SimProcess process : processes) {
      observers += cluster.watch().sees(process.index(), subject) ? 1 : 0;
    }
    return observers > processes.size() / 2;
  }

  /// Tracks the detection of one crash.
  private final class CrashTracker implements ViewWatch.Listener {
    private final SimProcess victim;
    private final int subject;
    private final long crashedNanos = cluster.now();
    private final BitSet unaware = cluster.running();
    private long suspectedNanos = NEVER;
    private long diedNanos = NEVER;
    private long allKnowNanos = NEVER;

    CrashTracker(SimProcess victim) {
      this.victim = victim;
      this.subject = victim.index();
      for (int i = unaware.nextSetBit(0); i >= 0; i = unaware.nextSetBit(i + 1)) {
        if (!cluster.watch().sees(i, subject)) {
          unaware.clear(i);
        }
      }
    }

    boolean isKnownToAll() {
      return allKnowNanos != NEVER;
    }

    Sample sample() {
      return new Sample(suspectedNanos, diedNanos, allKnowNanos);
    }

    @Override
    public void changed(SimProcess observer, int member, MemberEvent event) {
      if (member != subject) {
        return;
      }
      long elapsedNanos = cluster.now() - crashedNanos;
      if (event.kind() == MemberEvent.Kind.SUSPECTED) {
        suspectedNanos = Math.min(suspectedNanos, elapsedNanos);
      } else if (event.kind() == MemberEvent.Kind.DIED) {
        suspectedNanos = Math.min(suspectedNanos, elapsedNanos);
        diedNanos = Math.min(diedNanos, elapsedNanos);
        stopWaitingFor(observer.index());
      }
    }

    @Override
    public void stopped(SimProcess process) {
      stopWaitingFor(process.index());
    }

    private void stopWaitingFor(int observer) {
      unaware.clear(observer);
      if (unaware.isEmpty()) {
        allKnowNanos = Math.min(allKnowNanos, cluster.now() - crashedNanos);
      }
    }
  }
}
