package dev.dcore.sim.experiment;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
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
    BitSet side = new BitSet();
    nodes.forEach(side::set);
    List<SimProcess> victims = nodes.stream().map(simulation.processes()::get).toList();
    boolean isPartition = kind == FaultKind.PARTITION;
    Runnable begin =
        isPartition ? () -> simulation.network().split(side) : () -> victims.forEach(this::inject);
    Runnable end =
        isPartition ? () -> simulation.network().rejoin(side) : () -> victims.forEach(this::heal);
    simulation.queue().in(from.toNanos(), begin);
    if (!until.isZero()) {
      simulation.queue().in(until.toNanos(), end);
    }
  }

  private void inject(SimProcess node) {
    if (!node.running()) {
      return;
    }
    switch (kind) {
      case PAUSE -> node.pause();
      case POWER_LOSS -> node.losePower();
      default -> node.kill();
    }
  }

  private void heal(SimProcess node) {
    if (kind == FaultKind.PAUSE && node.paused()) {
      node.resume();
    } else if (kind != FaultKind.PAUSE && !node.running()) {
      node.start();
    }
  }
}
