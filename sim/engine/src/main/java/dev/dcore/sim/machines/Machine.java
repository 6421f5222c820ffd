package dev.dcore.sim.machines;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A simulated machine, which is the target of faults. It has a disk and clocks, and runs one
/// [Incarnation] (a process lifetime) at a time. It also acts as a supervisor: a process killed by
/// a fault is restarted, while one that the program has stopped stays down.
abstract sealed class Machine implements SimProcess.Guest permits NodeMachine, ProcessMachine {
  /// The run fails once a process has failed this many times without injected faults.
  static final int FAILURES_MAX = 5;

  static final long RESTART_NANOS = Duration.ofSeconds(2).toNanos();

  private static final long WALL_AHEAD_NANOS_MAX = Duration.ofMillis(100).toNanos();

  final SimProcess process;
  final World world;
  final Simulation simulation;
  private final long wallAheadNanos;

  /// Names the random streams. A new machine under an old name must not draw the same node id.
  private final String streams;

  private int livesWithoutRestart;
  @Nullable Incarnation incarnation;

  Machine(World world, String name) {
    this.world = world;
    this.simulation = world.simulation();
    long namesakes =
        simulation.processes().stream().filter(each -> each.name().equals(name)).count();
    this.streams = namesakes == 0 ? name : name + "~" + (namesakes + 1);
    this.process = simulation.add(name, this);
    this.wallAheadNanos =
        simulation.choices("world").of(name).choice("wall-clock").between(0, WALL_AHEAD_NANOS_MAX);
    // The protocols in the `kernel` module read `process.clock()`. Set it to the same wall-clock
    // time that the program's threads see.
    Instant now = world.now().plusNanos(wallAheadNanos);
    process.clock().wallAhead(now.toEpochMilli() - process.clock().wallMillis());
  }

  /// Returns how far the machine's wall clock is ahead of true virtual time.
  long wallAheadNanos() {
    return wallAheadNanos;
  }

  /// Called when fault injection has ended. Restarts the process if necessary, as an operator
  /// would.
  ///
  /// @return whether recovery is complete: the process is running, or is meant to stay down
  abstract boolean recover();

  final Incarnation incarnation() {
    return Invariant.present(incarnation, process + " has never been started");
  }

  /// Begins the next *life*, and returns the name of its random streams. A restart begins a life. A
  /// shrunk run can also have the running process begin one at a given time.
  final String nextLife() {
    int life = process.starts() + livesWithoutRestart;
    String prefix = streams + "/life-";
    simulation
        .log()
        .takeListed("world/" + prefix + (life + 1) + "/begins")
        .ifPresent(nanos -> beginLifeAfter(life, nanos));
    return prefix + life;
  }

  private void beginLifeAfter(int life, long atNanos) {
    simulation
        .queue()
        .at(
            Math.max(atNanos, simulation.queue().nowNanos()),
            () -> {
              if (process.starts() + livesWithoutRestart == life) {
                livesWithoutRestart++;
                incarnation().drawAs(nextLife());
              }
            });
  }

  /// Schedules an event that kills `ending`, and restarts the process `downtimeNanos` later.
  final void exit(Incarnation ending, long downtimeNanos) {
    simulation
        .queue()
        .in(
            0,
            () -> {
              if (ending.isAlive()) {
                process.kill();
                simulation.queue().in(downtimeNanos, this::restart);
              }
            });
  }

  final void restart() {
    if (!process.running() && isRestartable()) {
      process.start();
    }
  }

  @Override
  public final void wake() {
    incarnation().wake();
  }
}
