package dev.dcore.sim.aim;

import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.chaos.FaultSchedule;
import dev.dcore.sim.monitoring.evidence.Evidence;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.sockets.Connection;
import dev.dcore.sim.sockets.IpNetwork;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Fits the random faults to what the program does.
///
/// A fault that cannot affect the program, such as a full disk on a machine without files, is not
/// shown until it can. Seeds that aim give its slot to another kind, and skip outages during the
/// head start of the aimed faults. Both changes are surprises, so a saved run keeps its faults.
public final class RandomFaultFilter implements FaultSchedule.Filter {
  private record Hidden(FaultKind kind, Fault fault, long endNanos) {}

  private final Simulation simulation;
  private final IpNetwork network;
  private final AimedFaults aimed;
  private final Consumer<Fault> onHidden;
  private final List<Hidden> hidden = new ArrayList<>();

  /// The faults of connections and lookups that have had a chance to strike.
  private final Set<FaultKind> socketFaults = EnumSet.noneOf(FaultKind.class);

  /// @param onHidden receives the faults that the simulation's observers do not
  public RandomFaultFilter(
      Simulation simulation, IpNetwork network, AimedFaults aimed, Consumer<Fault> onHidden) {
    this.simulation = simulation;
    this.network = network;
    this.aimed = aimed;
    this.onHidden = onHidden;
  }

  @Override
  public @Nullable FaultKind replace(
      FaultKind drawn, List<FaultKind> kinds, SimProcess victim, Choices slot) {
    if (!aimed.areEnabled() || hasNodes()) {
      return drawn;
    }
    FaultKind kind = drawn;
    List<FaultKind> useful = kinds.stream().filter(it -> canAffect(it, victim.name())).toList();
    if (!useful.contains(drawn) && !useful.isEmpty()) {
      kind =
          slot.choice("replaced").chance(1)
              ? useful.get(slot.choice("by").below(useful.size()))
              : drawn;
    }
    return skips(kind, slot) ? null : kind;
  }

  /// Decides whether a random fault that is about to strike gives way to the aimed ones.
  ///
  /// @param draws the draws of that fault
  public boolean skips(FaultKind kind, Choices draws) {
    double probability =
        switch (kind) {
          case CRASH, POWER_LOSS, POWER_LOSS_OF_ALL, PAUSE, SUSPEND -> 1;
          case PARTITION, ONE_WAY_CUT, DEAF_OR_MUTE -> 1;
          case CONNECTION_RESET, DNS_FAILURE, SLOW_DNS -> 1;
          // These also stop the program, but no aimed fault takes their place.
          case LEAVE, LOSS, DISK_STALLS, DISK_FAILURES, DISK_FULL ->
              aimed.tuning().skipProbability();
          default -> 0;
        };
    return aimed.haveHeadStartOver(kind)
        && !hasNodes()
        && draws.choice("skipped").chance(probability);
  }

  @Override
  public void report(FaultKind kind, Fault fault) {
    if (canAffect(kind, fault.victim())) {
      simulation.observer().struck(aimed.withPlace(fault));
    } else {
      hidden.add(new Hidden(kind, fault, simulation.queue().nowNanos() + fault.nanos()));
      onHidden.accept(fault);
    }
  }

  /// Shows the hidden faults that can now affect the program. Call it after each event.
  public void onEvent() {
    for (int i = hidden.size() - 1; i >= 0; i--) {
      Hidden each = hidden.get(i);
      Fault fault = each.fault;
      long leftNanos = each.endNanos - simulation.queue().nowNanos();
      if (leftNanos <= 0) {
        hidden.remove(i);
      } else if (canAffect(each.kind, fault.victim())) {
        hidden.remove(i);
        simulation
            .observer()
            .struck(new Fault(fault.victim(), fault.kind(), fault.words(), leftNanos));
      }
    }
  }

  public void heal() {
    hidden.clear();
  }

  public void onReply(Connection connection) {
    socketFaults.add(FaultKind.CONNECTION_RESET);
    if (connection.isBetweenProcesses()) {
      socketFaults.add(FaultKind.IDLE_DROP);
      socketFaults.add(FaultKind.REPLY_STALL);
    }
  }

  public void onLookup() {
    socketFaults.add(FaultKind.DNS_FAILURE);
    socketFaults.add(FaultKind.SLOW_DNS);
  }

  /// Records which kinds of faults could have affected the program.
  ///
  /// @param scheduled the kinds that the run's schedules know
  public void recordRelevance(Set<FaultKind> scheduled, Evidence evidence) {
    scheduled.forEach(kind -> evidence.fault(kind, canAffect(kind)));
    socketFaults.forEach(kind -> evidence.fault(kind, true));
  }

  /// Whether this kind of fault can affect any machine of the program.
  private boolean canAffect(FaultKind kind) {
    if (kind == FaultKind.LOSS || kind == FaultKind.SLOW_NETWORK) {
      return hasNodes() || network.carriesPackets();
    }
    return simulation.processes().stream().anyMatch(each -> canAffect(kind, each.name()));
  }

  /// Judges by what the program has done so far.
  private boolean canAffect(FaultKind kind, String victim) {
    return hasNodes()
        || switch (kind) {
          case DISK_STALLS, DISK_FAILURES, DISK_FULL -> aimed.usesDisk(victim);
          case DUPLICATION, REORDERING -> network.carriesDatagrams();
          case PARTITION, ONE_WAY_CUT, DEAF_OR_MUTE -> simulation.processes().size() > 1;
          default -> true;
        };
  }

  /// Whether the test has started dcore's own nodes. Such a run keeps its random faults.
  public boolean hasNodes() {
    return network.processCount() < simulation.processes().size();
  }
}
