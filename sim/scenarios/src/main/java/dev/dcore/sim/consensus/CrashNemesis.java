package dev.dcore.sim.consensus;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.raft.RaftTrace;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.internal.replica.GroupTrace;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.Cluster;
import dev.dcore.sim.scenario.Faults;
import dev.dcore.sim.scenario.Nemesis;
import java.time.Duration;
import java.util.List;

/// Kills a replica, cuts its power or partitions it at a critical moment. The fault comes right
/// after a step that other replicas will rely on, such as a change of role or a log truncation. A
/// fault at a random time would rarely hit those few milliseconds. Every victim returns within 1.5
/// seconds.
final class CrashNemesis implements Nemesis {
  /// The name under which these faults are counted and reported.
  static final String KIND = "ambush";

  private static final long DELAY_MAX_NANOS = Duration.ofMillis(6).toNanos();
  private static final long DOWNTIME_MIN_NANOS = Duration.ofMillis(50).toNanos();
  private static final long DOWNTIME_MAX_NANOS = Duration.ofMillis(1_500).toNanos();

  /// The candidates for the base probability that an event triggers a fault. Each run picks one of
  /// them. The highest disrupts most elections.
  private static final double[] CHANCES = {0, 0.01, 0.05, 0.25};

  private final Simulation simulation;
  private final Cluster cluster;
  private final double chance;
  private final Choice trigger;
  private final Choice delay;
  private final Choice faultKind;
  private final Choice downtime;

  CrashNemesis(Simulation simulation) {
    this.simulation = simulation;
    this.cluster = new Cluster(simulation);
    Choices choices = simulation.choices("ambush");
    this.chance = CHANCES[choices.choice("chance").below(CHANCES.length)];
    this.trigger = choices.choice("strikes");
    this.delay = choices.choice("delay");
    this.faultKind = choices.choice("way");
    this.downtime = choices.choice("back");
  }

  @Override
  public void start(Faults faults) {
    // Register the counter, so that it is reported even if no fault occurs.
    faults.count(KIND, 0);
  }

  @Override
  public void onEvent(Faults faults, SimProcess process, TraceEvent event) {
    double weight =
        switch (event) {
          case RaftTrace.RoleChanged changed ->
              changed.role() == Role.LEADER || changed.role() == Role.CANDIDATE ? 3 : 1;
          case RaftTrace.Truncated _, RaftTrace.Reconfiguring _, RaftTrace.Installed _ -> 3;
          case GroupTrace.Checkpointed _, GroupTrace.Opened _ -> 0.5;
          case RaftTrace.Appended _ -> 0.05;
          default -> 0;
        };
    if (weight > 0 && faults.isActive() && trigger.chance(weight * chance)) {
      cluster.whileRunning(
          process, delay.between(0, DELAY_MAX_NANOS), () -> injectFault(faults, process));
    }
  }

  private void injectFault(Faults faults, SimProcess process) {
    faults.count(KIND, 1);
    long downNanos = downtime.between(DOWNTIME_MIN_NANOS, DOWNTIME_MAX_NANOS);
    switch (faultKind.below(4)) {
      case 0 -> {
        faults.report(process.name(), KIND, "is killed, and is down", downNanos);
        process.kill();
        cluster.startAfter(downNanos, process);
      }
      case 1 ->
          simulation
              .queue()
              .in(downNanos, faults.partition(Cluster.side(List.of(process)), downNanos));
      default -> {
        faults.report(process.name(), KIND, "loses power, and is down", downNanos);
        process.losePower();
        cluster.startAfter(downNanos, process);
      }
    }
  }
}
