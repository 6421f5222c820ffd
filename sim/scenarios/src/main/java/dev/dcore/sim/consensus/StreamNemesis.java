package dev.dcore.sim.consensus;

import dev.dcore.kernel.base.BuggifyPoint;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.raft.RaftTrace;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.Faults;
import dev.dcore.sim.scenario.Nemesis;
import java.time.Duration;

/// A fault injector (*nemesis*) that resets a Raft follower's connections right after the follower
/// has synced entries, so that its acknowledgement is lost. The leader's match index then lags, and
/// the leader resends entries or a snapshot that the follower already has. Crashes and partitions
/// rarely cause this, because they last so long that the follower really falls behind.
///
/// It also makes a running leader refuse connections from some nodes. If the leader is slow or a
/// ping is lost, those nodes consider it dead and start an election while it still serves clients.
final class StreamNemesis implements Nemesis {
  /// The probability that a follower's sync triggers a reset. This gives one or two resets a
  /// second.
  private static final double CHANCE = 0.1;

  private static final String REFUSALS = "connections_refused";
  private static final Duration REFUSAL_SLOT = Duration.ofSeconds(1);
  private static final double REFUSAL_CHANCE = 0.2;

  private final Simulation simulation;
  private final RaftChecker checker;
  private final BuggifyPoint trigger;

  StreamNemesis(Simulation simulation, RaftChecker checker) {
    this.simulation = simulation;
    this.checker = checker;
    this.trigger = simulation.choices("stream-ambush").buggify("acknowledgement-lost", CHANCE);
  }

  @Override
  public void start(Faults faults) {
    faults.count(REFUSALS, 0);
    faults.every(REFUSAL_SLOT, REFUSAL_CHANCE, choices -> refuse(faults, choices));
  }

  private void refuse(Faults faults, Choices choices) {
    SimProcess leader = checker.leader();
    long nanos = faults.untilEnd(choices.choice("length").between(0, REFUSAL_SLOT.toNanos()));
    Choice refused = choices.choice("refused");
    for (SimProcess each : simulation.processes()) {
      if (leader != null && each != leader && refused.chance(0.7)) {
        faults.count(REFUSALS, 1);
        faults.report(each.name(), CrashNemesis.KIND, "is refused by " + leader.name(), nanos);
        simulation.network().refuse(each.index(), leader.index(), nanos);
      }
    }
  }

  @Override
  public void onEvent(Faults faults, SimProcess process, TraceEvent event) {
    if (event instanceof RaftTrace.Durable
        && faults.isActive()
        && process != checker.leader()
        && trigger.fires()) {
      // Defer the reset until the node has finished this step, and so has sent the acknowledgement.
      simulation.queue().in(0, () -> resetConnections(faults, process));
    }
  }

  private void resetConnections(Faults faults, SimProcess process) {
    faults.report(process.name(), CrashNemesis.KIND, "has its connections reset", 0);
    simulation.network().resetStreams(process.index());
  }
}
