package dev.dcore.sim.machines;

import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.sockets.Connection;
import dev.dcore.sim.sockets.IpNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The faults that a test injects explicitly: partitions, pauses, resets and lost replies. Each
/// lasts for its duration or until the test calls `heal`, regardless of random faults.
public final class ChosenFaults {
  private static final String RESET = "connection reset";

  private record Partition(int first, int second, long endNanos) {}

  /// A pause of one process.
  ///
  /// @param startCount how many times the process had been started when the pause began. A restart
  ///   changes that count, and so ends the pause
  private record Pause(int machine, int startCount, long endNanos) {}

  private final Simulation simulation;
  private final IpNetwork network;
  private final List<Partition> partitions = new ArrayList<>();
  private final List<Pause> pauses = new ArrayList<>();

  /// The indexes of the machines whose next reply will be lost. A machine appears once for each
  /// reply that it will lose.
  private final List<Integer> losingReply = new ArrayList<>();

  /// Maps each machine's name to the end time of its latest random pause.
  private final Map<String, Long> randomPauseEndNanos = new TreeMap<>();

  private boolean reporting;

  ChosenFaults(Simulation simulation, IpNetwork network) {
    this.simulation = simulation;
    this.network = network;
  }

  public void partition(ProcessMachine first, ProcessMachine second, Duration duration) {
    if (first.equals(second)) {
      throw new IllegalArgumentException(first.process + " cannot be partitioned from itself");
    }
    var partition = new Partition(first.process.index(), second.process.index(), endOf(duration));
    report(
        Fault.NETWORK, "partition", first.process + " is cut off from " + second.process, duration);
    partitions.add(partition);
    cut(partition);
    simulation.queue().at(partition.endNanos, () -> rejoin(partition));
  }

  public void pause(ProcessMachine machine, Duration duration) {
    SimProcess process = machine.process;
    Pause pause = new Pause(process.index(), process.starts(), endOf(duration));
    if (!process.running()) {
      return;
    }
    report(process.name(), "pause", process + " is paused", duration);
    pauses.add(pause);
    applyPauses();
    // If a random pause is in progress, its end will resume the process, so pause it again then.
    long resumeNanos = randomPauseEndNanos.getOrDefault(process.name(), -1L);
    if (resumeNanos >= simulation.queue().nowNanos()) {
      simulation.queue().at(resumeNanos, this::applyPauses);
    }
    simulation.queue().at(pause.endNanos, () -> resume(pause));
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
    return !partitions.isEmpty() || !pauses.isEmpty();
  }

  /// Whether the fault that is being reported to the observers came from this class.
  boolean isReporting() {
    return reporting;
  }

  void onRandomFault(Fault fault) {
    FaultKind kind = Effects.kindOf(fault);
    if (kind == FaultKind.PAUSE || kind == FaultKind.SUSPEND) {
      randomPauseEndNanos.put(fault.victim(), simulation.queue().nowNanos() + fault.nanos());
    }
  }

  /// Applies the test's faults again. This is needed after the random fault injector has healed all
  /// links and resumed all processes, which also undoes these faults.
  void reapply() {
    partitions.forEach(this::cut);
    applyPauses();
  }

  void heal() {
    List.copyOf(partitions).forEach(this::rejoin);
    List.copyOf(pauses).forEach(this::resume);
    losingReply.clear();
  }

  private void cut(Partition partition) {
    simulation.network().cut(partition.first, partition.second);
    simulation.network().cut(partition.second, partition.first);
  }

  private void rejoin(Partition partition) {
    if (partitions.remove(partition)) {
      simulation.network().heal(partition.first, partition.second);
      simulation.network().heal(partition.second, partition.first);
    }
  }

  private void applyPauses() {
    pauses.stream().filter(this::applies).forEach(pause -> process(pause).pause());
  }

  private void resume(Pause pause) {
    if (pauses.remove(pause) && applies(pause)) {
      process(pause).resume();
      applyPauses();
    }
  }

  private boolean applies(Pause pause) {
    return process(pause).running() && process(pause).starts() == pause.startCount;
  }

  private SimProcess process(Pause pause) {
    return simulation.processes().get(pause.machine);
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
