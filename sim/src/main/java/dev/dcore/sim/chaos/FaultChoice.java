package dev.dcore.sim.chaos;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choices;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/// The faults that the runs of a protocol may have, and how hard they are.
///
/// @param kinds those that happen, whatever the protocol excludes; empty for all that it does not
@Internal
public record FaultChoice(List<FaultKind> kinds, Strength strength) {
  /// Number of faults, and their length.
  public enum Strength {
    NONE,
    /// Now and then one, which is short.
    LIGHT,
    /// As each seed draws it.
    MIXED,
    /// One after another, some at once, and long ones.
    HEAVY;

    /// As it is typed.
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// All kinds, as hard as each seed draws it.
  public static final FaultChoice DRAWN = new FaultChoice(List.of(), Strength.MIXED);

  private static final int LIGHT_PERCENT = 20;
  private static final int LIGHT_SECONDS = 3;

  public FaultChoice {
    kinds = List.copyOf(kinds);
  }

  /// The plan of one run.
  ///
  /// @param plan what is usual
  /// @param excluded kinds that the protocol does not claim to survive
  /// @param choices the run's own
  public FaultPlan plan(FaultPlan plan, Collection<FaultKind> excluded, Choices choices) {
    FaultPlan chosen =
        kinds.isEmpty()
            ? plan.with(plan.kinds().stream().filter(each -> !excluded.contains(each)).toList())
            : plan.with(kinds.stream().filter(FaultPlan.OF_NODES::contains).toList());
    return switch (strength) {
      case NONE -> chosen.with(List.of());
      case LIGHT -> chosen.as(LIGHT_PERCENT, LIGHT_SECONDS);
      // A subset of few kinds would often be none.
      case MIXED -> kinds.isEmpty() ? chosen.swarm(choices) : chosen.drawn(choices);
      case HEAVY -> chosen.as(100, chosen.secondsMax());
    };
  }
}
