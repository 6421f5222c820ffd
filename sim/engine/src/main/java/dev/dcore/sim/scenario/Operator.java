package dev.dcore.sim.scenario;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choices;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/// Simulates a human operator who occasionally acts on the cluster, for example by restarting a
/// node or changing the voters. Time is divided into slots, and in each slot the operator picks at
/// most one of the scenario's actions at random.
///
/// Each slot has its own random streams. When a failing run is minimized, one action can therefore
/// be removed without changing the others.
///
/// @param <A> the scenario's actions
@Internal
public final class Operator<A extends Enum<A>> {
  /// The fault kind under which the operator's actions appear in the timeline.
  public static final String KIND = "operator";

  /// How often the operator acts. The two labels name random streams, so changing either changes
  /// the run that a seed produces.
  ///
  /// @param probability the probability that a slot has an action
  /// @param slotLabel the name of a slot's random streams, to which the slot's number is appended
  /// @param actionLabel the name of the random stream that selects the action
  public record Pace(Duration slot, double probability, String slotLabel, String actionLabel) {}

  /// The action of one slot.
  ///
  /// @param choices the slot's source of randomness, for choosing the details of the action
  public record Step<A>(A action, Choices choices) {}

  private final Faults faults;
  private final Pace pace;
  private final List<A> actions;

  public Operator(Faults faults, Pace pace, List<A> actions) {
    this.faults = faults;
    this.pace = pace;
    this.actions = List.copyOf(actions);
  }

  /// Schedules the operator's actions for the whole period of fault injection. The actions must not
  /// block.
  ///
  /// @param ready tells whether an action is possible at the moment. If not, the slot is skipped
  public void schedule(BooleanSupplier ready, BiConsumer<A, Choices> perform) {
    if (!actions.isEmpty()) {
      faults.eachSlot(
          pace.slotLabel,
          pace.slot,
          choices -> draw(choices, ready).ifPresent(step -> perform.accept(step.action, choices)));
    }
  }

  /// Randomly picks the action of one slot, if it has any. For actions that block, do not use
  /// [#schedule]; call this method from a thread that sleeps between slots.
  public Optional<Step<A>> step(int slot) {
    return draw(faults.choices(pace.slotLabel + slot), () -> true);
  }

  private Optional<Step<A>> draw(Choices choices, BooleanSupplier ready) {
    if (actions.isEmpty()
        || !choices.choice("happens").chance(pace.probability)
        || !ready.getAsBoolean()) {
      return Optional.empty();
    }
    A action = actions.get(choices.choice(pace.actionLabel).below(actions.size()));
    return Optional.of(new Step<>(action, choices));
  }
}
