package dev.dcore.sim.overload;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.Faults;
import java.time.Duration;

/// Gives some runs of a built-in scenario slow disks and links. Unlike a stall, a latency lasts
/// while the other faults come and go, so it meets their crashes and failovers. It has its own
/// random streams, so the other runs are not affected.
public final class Slowness implements Observer {
  /// The label of the draw that makes a run slow.
  public static final String LABEL = "chaos/slowness/happens";

  private static final double RUN_PROBABILITY = 0.2;

  /// It covers a default period of faults. A longer one would outlast the operator's patience.
  private static final long DURATION_NANOS_MAX = Duration.ofSeconds(30).toNanos();

  /// What each operation of a slow disk takes. Most values lie around the default election timeout,
  /// where a disk is too slow to keep up, but too fast to count as hung.
  private static final int[] DISK_MILLIS = {20, 100, 200, 300, 400, 1_000, 2_000};

  /// The one-way delays of slow links.
  private static final int[] LINK_MILLIS = {10, 40, 100, 250, 600, 2_000};

  private final Simulation simulation;
  private final Faults faults;
  private final Choices choices;
  private final boolean chosen;

  // What all machines share during the period.
  private Duration disks = Duration.ZERO;
  private Duration links = Duration.ZERO;

  private boolean active;
  private long untilNanos;

  /// @param allowed whether the run has faults at all
  public Slowness(Simulation simulation, Faults faults, boolean allowed) {
    this.simulation = simulation;
    this.faults = faults;
    this.choices = simulation.choices("chaos").of("slowness");
    this.chosen = allowed && choices.choice("happens").chance(RUN_PROBABILITY);
  }

  public boolean isChosen() {
    return chosen;
  }

  /// Makes machines slow in this period of faults, including those that are added meanwhile.
  public void arm(long beginNanos, long endNanos) {
    if (chosen) {
      untilNanos = Math.min(endNanos, beginNanos + DURATION_NANOS_MAX);
      simulation.observe(Observer.both(simulation.observer(), this));
      simulation.queue().at(beginNanos, this::begin);
      simulation.queue().at(untilNanos, this::end);
    }
  }

  private void begin() {
    active = true;
    disks = drawDisk(choices.choice("all-disks"), 0.4);
    links = drawLink(choices.choice("all-links"), 0.2);
    simulation.processes().forEach(this::started);
  }

  @Override
  public void started(SimProcess process) {
    if (active && !isSlow(process)) {
      Choices own = choices.of(process.name());
      long nanos = untilNanos - simulation.queue().nowNanos();
      slowDisk(process, max(disks, drawDisk(own.choice("disk"), 0.3)), nanos);
      slowLinks(process, max(links, drawLink(own.choice("links"), 0.2)), nanos);
    }
  }

  private boolean isSlow(SimProcess process) {
    return process.disk().isSlow() || simulation.network().isSlow(process.index());
  }

  /// Returns the latency of a slow disk with this probability, and otherwise zero.
  public static Duration drawDisk(Choice choice, double probability) {
    return draw(choice, probability, DISK_MILLIS);
  }

  /// Returns the one-way delay of a slow link with this probability, and otherwise zero.
  public static Duration drawLink(Choice choice, double probability) {
    return draw(choice, probability, LINK_MILLIS);
  }

  private static Duration draw(Choice choice, double probability, int[] millis) {
    return Duration.ofMillis(choice.chance(probability) ? millis[choice.below(millis.length)] : 0);
  }

  private static Duration max(Duration one, Duration other) {
    return one.compareTo(other) >= 0 ? one : other;
  }

  /// Sets what each operation of a machine's disk takes, until [#end].
  ///
  /// @param nanos the duration to report, or 0 if it is unknown
  public void slowDisk(SimProcess process, Duration latency, long nanos) {
    process.disk().slowDown(latency.toNanos());
    report(process, "slow disk", "has a disk that takes %d ms for each operation", latency, nanos);
  }

  /// Sets the one-way delay of all links of a machine, until [#end].
  ///
  /// @param nanos the duration to report, or 0 if it is unknown
  public void slowLinks(SimProcess process, Duration delay, long nanos) {
    simulation.network().slowDown(process.index(), delay.toNanos());
    report(process, "slow links", "is %d ms away from the others", delay, nanos);
  }

  private void report(SimProcess victim, String kind, String words, Duration latency, long nanos) {
    if (latency.isPositive()) {
      faults.count(kind.replace(' ', '_'), 1);
      faults.report(victim.name(), kind, words.replace("%d", "" + latency.toMillis()), nanos);
    }
  }

  /// Makes all machines fast again. Operations and messages in flight keep their latency.
  public void end() {
    active = false;
    for (SimProcess each : simulation.processes()) {
      each.disk().slowDown(0);
      simulation.network().slowDown(each.index(), 0);
    }
  }
}
