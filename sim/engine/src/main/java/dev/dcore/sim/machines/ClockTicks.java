package dev.dcore.sim.machines;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.sim.aim.AimedFaults;
import dev.dcore.sim.runtime.Preemption;
import java.time.temporal.ChronoField;
import java.util.Objects;
import java.util.function.Supplier;

/// Lets the wall clock of one process tick between two reads by the user's own code. Virtual time
/// stands still while a thread runs, so the thread is preempted until the next millisecond. The
/// *n*th such read at a site is chosen with a probability proportional to 1/*n*.
///
/// A thread's first read after a wait is never delayed, so a measured sleep stays exact.
final class ClockTicks {
  private static final double RATE = 0.5;
  private static final int TICK_NANOS = 1_000_000;

  private final Incarnation process;
  private final World world;
  private IntTable<Site> sites;

  /// The turn in which the process last read the clock.
  private long lastTurn = -1;

  private boolean disabled;

  /// @param name the name of the process's random streams, unique within the run
  ClockTicks(Incarnation process, String name) {
    this.process = process;
    this.world = process.world;
    drawAs(name);
  }

  void drawAs(String name) {
    Choices ticks = world.simulation().choices("world").of(name).of("clock-ticks");
    this.sites = new IntTable<>(id -> new Site(id, ticks.choice(Integer.toUnsignedString(id))));
  }

  void disable() {
    disabled = true;
  }

  /// Implements [dev.dcore.sim.threads.Home#clockTickNanos].
  long nanosAt(int siteId, Supplier<String> line) {
    long turn = world.carrier().steps();
    boolean isRepeated = lastTurn == turn;
    lastTurn = turn;
    if (!isRepeated || !areEnabled()) {
      return 0;
    }
    Site site = sites.get(siteId);
    String location = site.preempts.chance(RATE / (double) ++site.visits) ? line.get() : "";
    if (location.isEmpty()) {
      return 0;
    }
    String thread = Objects.requireNonNull(world.carrier().running()).name();
    world
        .simulation()
        .observer()
        .preemptedUntilTick(
            process.machine == null ? null : process.machine.process,
            ShownText.of("preempts \"" + thread + "\" at " + location + " until the clock ticks"));
    return TICK_NANOS - process.now().getLong(ChronoField.NANO_OF_SECOND) % TICK_NANOS;
  }

  /// A plain `main` has no JVM of its own, and may rely on exact virtual durations. Seeds that do
  /// not aim have no ticks either, because ticks can hide a collision of timestamps.
  private boolean areEnabled() {
    return process.jvm != null
        && !disabled
        && AimedFaults.aimsIn(world.simulation().seed())
        && world.preemption() != Preemption.NONE
        && world.programFaults().mayDisturbClocks();
  }
}
