package dev.dcore.sim.history;

import dev.dcore.kernel.annotations.Internal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Checks that a history is linearizable (Herlihy and Wing, "Linearizability: a correctness
/// condition for concurrent objects", TOPLAS 1990): each operation can be assigned an instant
/// between its invocation and its return, such that executing the operations in that order gives
/// the results that the clients observed.
///
/// The problem is NP-complete (Gibbons and Korach 1997), so the [Search] has a budget. The budget
/// counts steps rather than seconds, so a history gets the same verdict on every machine.
///
/// The history is split into *parts*, one for each independent object, and each part is checked
/// separately. The verdict is [Verdict.Linearizable] only if the search found an order for every
/// part.
@Internal
public final class Linearizability {
  /// The default budget, which takes a few seconds on one core.
  public static final long STEPS_DEFAULT = 50_000_000;

  private Linearizability() {}

  /// Checks with the default budget.
  public static <S, I, O> Verdict check(
      SequentialModel<S, I, O> model, List<Operation<I, O>> history) {
    return check(model, history, STEPS_DEFAULT);
  }

  /// Checks a history with the given budget.
  ///
  /// @param history the operations, in any order
  /// @param stepsMax the maximum number of operations to try on the model, over all parts
  public static <S, I, O> Verdict check(
      SequentialModel<S, I, O> model, List<Operation<I, O>> history, long stepsMax) {
    long steps = 0;
    Verdict undecided = null;
    for (Map.Entry<Object, List<Operation<I, O>>> part : parts(model, history).entrySet()) {
      Search<S, I, O> search = new Search<>(model, part.getValue(), null);
      Search.Result result = search.run(model.initial(), stepsMax - steps);
      steps += search.steps();
      switch (result) {
        case LINEARIZABLE -> {}
        case NOT_LINEARIZABLE -> {
          return new Verdict.Violation(
              part.getKey(), part.getValue(), search.longest(), search.stuck(), steps);
        }
        case OUT_OF_STEPS -> {
          // Keep going: a violation in another object's history takes precedence over an unknown
          // verdict.
          if (undecided == null) {
            undecided = new Verdict.Unknown(part.getKey(), steps);
          }
        }
      }
    }
    return undecided == null ? new Verdict.Linearizable(steps) : undecided;
  }

  /// Splits a history by object. The shortest part comes first, and each is sorted by invocation
  /// time.
  private static <S, I, O> Map<Object, List<Operation<I, O>>> parts(
      SequentialModel<S, I, O> model, List<Operation<I, O>> history) {
    Map<Object, List<Operation<I, O>>> found = new LinkedHashMap<>();
    for (Operation<I, O> each : history) {
      found.computeIfAbsent(model.part(each.input()), _ -> new ArrayList<>()).add(each);
    }
    List<Map.Entry<Object, List<Operation<I, O>>>> sorted = new ArrayList<>(found.entrySet());
    sorted.sort(Comparator.comparingInt(part -> part.getValue().size()));
    Map<Object, List<Operation<I, O>>> parts = new LinkedHashMap<>();
    for (Map.Entry<Object, List<Operation<I, O>>> part : sorted) {
      part.getValue().sort(Comparator.comparingLong(Operation::invokedNanos));
      parts.put(part.getKey(), part.getValue());
    }
    return parts;
  }
}
