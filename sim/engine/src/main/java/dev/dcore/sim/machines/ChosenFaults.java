package dev.dcore.sim.machines;

import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.FaultLedger;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.sockets.Connection;
import dev.dcore.sim.sockets.IpNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The faults that a test injects explicitly: partitions, pauses, resets and lost replies. Each
/// lasts for its duration or until the test calls `heal`, regardless of random faults.
public final class ChosenFaults {
  private static final String RESET = "connection reset";

  private final Simulation simulation;
  private final IpNetwork network;
  private final List<FaultLedger.Entry> active = new ArrayList<>();

  /// The indexes of the machines whose next reply will be lost. A machine appears once for each
  /// reply that it will lose.
  private final List<Integer> losingReply = new ArrayList<>();

  private boolean reporting;

  ChosenFaults(Simulation simulation, IpNetwork network) {
    this.simulation = simulation;
    this.network = network;
  }

  public void partition(ProcessMachine first, ProcessMachine second, Duration duration) {
    if (first.equals(second)) {
      throw new IllegalArgumentException(first.process + " cannot be partitioned from itself");
    }
    long endNanos = endOf(duration);
    report(
        Fault.NETWORK, "partition", first.process + " is cut off from " + second.process, duration);
    int one = first.process.index();
    int other = second.process.index();
    keepUntil(endNanos, simulation.ledger().cut(one, other));
    keepUntil(endNanos, simulation.ledger().cut(other, one));
  }

  public void pause(ProcessMachine machine, Duration duration) {
    SimProcess process = machine.process;
    long endNanos = endOf(duration);
    if (process.running()) {
      report(process.name(), "pause", process + " is paused", duration);
      keepUntil(endNanos, simulation.ledger().pause(process, false));
    }
  }

  private void keepUntil(long endNanos, FaultLedger.Entry fault) {
    active.add(fault.keep());
    simulation.queue().at(endNanos, () -> end(fault));
  }

  private void end(FaultLedger.Entry fault) {
    active.remove(fault);
    fault.end();
  }

  public void resetConnections(ProcessMachine machine) {
    int index = machine.process.index();
    for (Connection connection : network.connections()) {
      if (connection.clientMachine() == index || connection.serverMachine() == index) {
        report(Fault.NETWORK, RESET, connection + " is reset", Duration.ZERO);
        connection.reset();
      }
    }
  }

  public void loseNextReply(ProcessMachine machine) {
    losingReply.add(machine.process.index());
  }

  boolean losesReply(Connection connection) {
    Integer server = connection.serverMachine();
    if (!losingReply.remove(/* element */ server)) {
      return false;
    }
    report(Fault.NETWORK, RESET, SocketNemesis.describeLostReply(connection), Duration.ZERO);
    return true;
  }

  boolean areActive() {
    return !active.isEmpty();
  }

  /// Whether the fault that is being reported to the observers came from this class.
  boolean isReporting() {
    return reporting;
  }

  void heal() {
    List.copyOf(active).forEach(this::end);
    losingReply.clear();
  }

  private long endOf(Duration duration) {
    if (!duration.isPositive() || duration.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException(
          "a fault's duration must be positive and at most a day, not " + duration);
    }
    return simulation.queue().nowNanos() + duration.toNanos();
  }

  private void report(String victim, String kind, String description, Duration duration) {
    reporting = true;
    simulation.observer().struck(new Fault(victim, kind, description, duration.toNanos()));
    reporting = false;
  }
}
