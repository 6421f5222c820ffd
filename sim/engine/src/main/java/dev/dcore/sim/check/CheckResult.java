package dev.dcore.sim.check;

import dev.dcore.kernel.annotations.Api;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The result of model checking: a search of all runs within some bounds. A `sometimes` property is
/// a condition that at least one run must reach.
///
/// @param bounds the bounds that applied, with every `AUTO` resolved
/// @param within the bounds and the model's assumptions, as phrases such as `1 crash`
/// @param progress the search's final statistics
/// @param symmetric the groups of nodes that proved interchangeable, such as `[[2, 3]]`
/// @param reached the `sometimes` properties that held in some state
/// @param unreached the `sometimes` properties that held in no explored state. They are unreachable
///   within the bounds only if the verdict is [Verdict.Exhausted]
@Api
public record CheckResult(
    Verdict verdict,
    Bounds bounds,
    List<String> within,
    SearchProgress progress,
    List<List<Integer>> symmetric,
    List<String> reached,
    List<String> unreached) {
  /// How a search ended.
  public sealed interface Verdict {
    /// Every run within the bounds was tried, and none violates a property.
    record Exhausted() implements Verdict {}

    /// A run violates a property.
    ///
    /// @param why a description of the violation, which names the violated property or the
    ///   exception
    /// @param run the steps of a shortest violating run, including the initial start of each node
    /// @param thrown the exception that a service or a property threw, or null if the violation is
    ///   not an exception
    record Violated(String why, List<Step> run, @Nullable Throwable thrown) implements Verdict {}

    /// The search stopped early, so runs within the bounds may still violate a property.
    ///
    /// @param why the reason for stopping, such as `the time is up`
    record CutShort(String why) implements Verdict {}
  }

  /// Returns whether the search was complete, found no violation, and satisfied every `sometimes`
  /// property.
  public boolean passed() {
    return verdict instanceof Verdict.Exhausted && unreached.isEmpty();
  }

  /// Fails a test unless the search [#passed].
  ///
  /// @throws AssertionError with the verdict and the failing run
  public void assertPassed() {
    if (!passed()) {
      throw new AssertionError(
          this.toString(), verdict instanceof Verdict.Violated violated ? violated.thrown() : null);
    }
  }

  /// Describes the verdict, including the bounds of a complete search or the steps of a violating
  /// run.
  @Override
  public String toString() {
    String states = String.format(Locale.ROOT, "%,d states", progress.states());
    StringBuilder text = new StringBuilder();
    switch (verdict) {
      case Verdict.Exhausted _ -> {
        text.append("no violation in ").append(states).append(", within these bounds: ");
        text.append(String.join("; ", within));
        unreached.forEach(
            goal -> text.append("\nbut no run reaches a state in which ").append(goal));
      }
      case Verdict.CutShort(String why) ->
          text.append("no verdict: the search was cut short after " + states + " and ")
              .append(progress.depth() + " steps, because " + why);
      case Verdict.Violated(String why, List<Step> run, var _) -> {
        text.append(why).append("\na shortest run, found among ").append(states).append(':');
        for (int i = 0; i < run.size(); i++) {
          text.append(String.format(Locale.ROOT, "\n%4d. %s", i + 1, run.get(i)));
        }
      }
    }
    return text.toString();
  }
}
