package dev.dcore.sim.experiment;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// A fault that is injected at a fixed time during a simulated load test.
///
/// @param kind one of [#KINDS]. A partition separates `nodes` from all other nodes
/// @param nodes the indexes of the affected nodes
/// @param from when the fault begins, relative to the start of the measurement
/// @param until when the fault ends; zero for never
@Internal
public record TimedFault(FaultKind kind, List<Integer> nodes, Duration from, Duration until) {
  public static final List<FaultKind> KINDS =
      List.of(FaultKind.CRASH, FaultKind.POWER_LOSS, FaultKind.PAUSE, FaultKind.PARTITION);

  private static final Duration TIME_MAX = Duration.ofHours(1);

  public TimedFault {
    nodes = List.copyOf(nodes);
    if (!KINDS.contains(kind)) {
      throw new IllegalArgumentException(kind + " is not one of " + KINDS);
    }
    if (!until.isZero() && until.compareTo(from) <= 0) {
      throw new IllegalArgumentException("a fault must end after it begins");
    }
    if (from.compareTo(TIME_MAX) > 0 || until.compareTo(TIME_MAX) > 0) {
      throw new IllegalArgumentException("a fault's start and end must be within one hour");
    }
  }

  void schedule(Simulation simulation) {
    List<Runnable> repairs = new ArrayList<>();
    simulation.queue().in(from.toNanos(), () -> inject(simulation, repairs));
    if (!until.isZero()) {
      simulation.queue().in(until.toNanos(), () -> repairs.forEach(Runnable::run));
    }
  }

  private void inject(Simulation simulation, List<Runnable> repairs) {
    if (kind == FaultKind.PARTITION) {
      BitSet side = new BitSet();
      nodes.forEach(side::set);
      repairs.add(simulation.ledger().split(side)::end);
      return;
    }
    for (int index : nodes) {
      SimProcess node = simulation.processes().get(index);
      if (kind != FaultKind.PAUSE) {
        repairs.add(() -> restart(node));
      }
      if (node.running()) {
        switch (kind) {
          case PAUSE -> repairs.add(simulation.ledger().pause(node, false)::end);
          case POWER_LOSS -> node.losePower();
          default -> node.kill();
        }
      }
    }
  }

  private static void restart(SimProcess node) {
    if (!node.running()) {
      node.start();
    }
  }
}
