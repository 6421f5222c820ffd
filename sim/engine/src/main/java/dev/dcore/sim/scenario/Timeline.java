package dev.dcore.sim.scenario;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/// The period of virtual time in which a [Scenario] injects faults. Nothing that is scheduled here
/// runs after the period has ended.
@Api
public sealed class Timeline permits Faults {
  final Simulation simulation;
  final long beginNanos;
  final long endNanos;

  /// The number of earlier periods in this simulation.
  private final int period;

  private int loopCount;

  Timeline(Simulation simulation, int period, long beginNanos, long endNanos) {
    this.period = period;
    this.simulation = simulation;
    this.beginNanos = beginNanos;
    this.endNanos = endNanos;
  }

  /// Returns all nodes in numeric order, including those that are not running.
  public List<SimProcess> nodes() {
    return Collections.unmodifiableList(simulation.processes());
  }

  /// Returns whether the period has begun and has not ended.
  public boolean isActive() {
    long now = simulation.queue().nowNanos();
    return beginNanos <= now && now < endNanos;
  }

  /// Runs an action after a delay, unless the period has ended by then.
  public void after(Duration delay, Runnable action) {
    if (delay.isNegative()) {
      throw new IllegalArgumentException("the delay must not be negative");
    }
    if (simulation.queue().nowNanos() + delay.toNanos() < endNanos) {
      simulation.queue().in(delay.toNanos(), action);
    }
  }

  /// Runs an action repeatedly until the period ends, with exponentially distributed pauses.
  ///
  /// @param action the action, which is given a source of random values. Minimizing a failing run
  ///   does not change these values
  public void repeat(Duration meanPause, Consumer<Choice> action) {
    if (!meanPause.isPositive()) {
      throw new IllegalArgumentException("the mean pause must be positive");
    }
    Choices choices = draws("clients").of("loop-" + loopCount++);
    Choice random = choices.choice("action");
    repeat(choices.choice("pause"), meanPause.toNanos(), () -> action.accept(random));
  }

  /// Returns a source of randomness that no other period of the simulation uses.
  final Choices draws(String scope) {
    Choices choices = simulation.choices(scope);
    return period == 0 ? choices : choices.of("period-" + period);
  }

  private void repeat(Choice pause, long meanNanos, Runnable action) {
    after(
        Duration.ofNanos(pause.exponential(meanNanos)),
        () -> {
          action.run();
          repeat(pause, meanNanos, action);
        });
  }
}
