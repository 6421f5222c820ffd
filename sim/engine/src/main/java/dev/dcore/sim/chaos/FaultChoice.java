package dev.dcore.sim.chaos;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choices;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/// The user's choice of which faults to inject when a protocol is simulated, and how severe they
/// are.
///
/// @param kinds the kinds to inject, whether or not the protocol claims to survive them. An empty
///   list selects all kinds that the protocol claims to survive
@Internal
public record FaultChoice(List<FaultKind> kinds, Strength strength) {
  /// How frequent faults are, and how long they last.
  public enum Strength {
    NONE,
    /// Occasional short faults.
    LIGHT,
    /// The frequency and duration are chosen at random for each run.
    MIXED,
    /// Frequent, long and overlapping faults.
    HEAVY;

    /// Returns the name as it is written on the command line.
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// The default: the kinds of faults and their strength are chosen at random for each run.
  public static final FaultChoice DRAWN = new FaultChoice(List.of(), Strength.MIXED);

  /// The percentage of time slots in which a fault starts, at light strength.
  private static final int LIGHT_PERCENT = 20;

  /// Maximum duration of a fault at light strength.
  private static final int LIGHT_SECONDS = 3;

  public FaultChoice {
    kinds = List.copyOf(kinds);
  }

  /// Applies this selection to a scenario's plan, for one run.
  ///
  /// @param plan the scenario's default plan
  /// @param excluded the kinds that the protocol does not claim to survive
  /// @param choices the run's source of randomness
  public FaultPlan plan(FaultPlan plan, Collection<FaultKind> excluded, Choices choices) {
    FaultPlan chosen =
        kinds.isEmpty()
            ? plan.with(plan.kinds().stream().filter(each -> !excluded.contains(each)).toList())
            : plan.with(
                kinds.stream()
                    .filter(
                        each ->
                            FaultPlan.OF_NODES.contains(each)
                                || FaultPlan.ON_REQUEST.contains(each))
                    .toList());
    return switch (strength) {
      case NONE -> chosen.with(List.of());
      case LIGHT -> chosen.withStrength(LIGHT_PERCENT, LIGHT_SECONDS);
      // Pick a random subset of the kinds (swarm testing) only if the user named none. A random
      // subset of a few named kinds would often be empty.
      case MIXED -> kinds.isEmpty() ? chosen.swarm(choices) : chosen.withRandomStrength(choices);
      case HEAVY -> chosen.withStrength(100, chosen.secondsMax());
    };
  }
}
