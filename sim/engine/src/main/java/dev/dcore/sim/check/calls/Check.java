package dev.dcore.sim.check.calls;

import dev.dcore.sim.history.Linearizability;
import dev.dcore.sim.history.Verdict;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides whether the calls of one object are linearizable, within a budget of steps.
///
/// Each call with an unknown outcome doubles the search, and an outage leaves dozens of them. Most
/// never took effect. So if a short search does not decide, the check leaves them all out, and
/// admits them only where it gets stuck. That can prove a history linearizable, but a violation
/// always comes from a search of all calls.
final class Check<M> {
  /// A search that hardly backtracks takes fewer steps for each call than this.
  static final int STEPS_PER_CALL = 50;

  private final Model<M> model;
  private final List<Call<M>> calls;
  private final long stepsMax;
  private long steps;

  /// @param calls in the order of their invocation
  Check(Model<M> model, List<Call<M>> calls, long stepsMax) {
    this.model = model;
    this.calls = withoutUnseenWrites(calls);
    this.stepsMax = stepsMax;
  }

  /// An unknown write to a register explains nothing unless a read has returned its value.
  private static <M> List<Call<M>> withoutUnseenWrites(List<Call<M>> calls) {
    Set<@Nullable Value> seen = new LinkedHashSet<>();
    calls.forEach(each -> seen.add(each.result));
    return calls.stream()
        .filter(
            each ->
                each.hasReturned()
                    || each.action.written() == null
                    || seen.contains(each.action.written()))
        .toList();
  }

  long steps() {
    return steps;
  }

  Verdict run() {
    Verdict verdict = search(calls, (long) STEPS_PER_CALL * calls.size());
    if (!(verdict instanceof Verdict.Unknown)) {
      return verdict;
    }
    boolean hasUnknown = !calls.stream().allMatch(Call::hasReturned);
    return hasUnknown && passesWithFewUnknownCalls()
        ? new Verdict.Linearizable(steps)
        : search(calls, stepsMax);
  }

  boolean passesWithFewUnknownCalls() {
    List<Call<M>> admitted = new ArrayList<>(calls.stream().filter(Call::hasReturned).toList());
    List<Call<M>> unknown =
        new ArrayList<>(calls.stream().filter(it -> !it.hasReturned()).toList());
    Verdict verdict = search(admitted, stepsMax / 2);
    while (verdict instanceof Verdict.Violation violation) {
      verdict = admit(admitted, unknown, stuckTick(violation));
    }
    return verdict instanceof Verdict.Linearizable;
  }

  /// Admits the fewest consecutive unknown calls with which the search gets past a tick.
  private Verdict admit(List<Call<M>> admitted, List<Call<M>> unknown, long tick) {
    int candidates = (int) unknown.stream().filter(each -> each.invokedTick < tick).count();
    for (int size = 1; size <= candidates; size++) {
      for (int end = candidates; end >= size; end--) {
        List<Call<M>> added = unknown.subList(end - size, end);
        Verdict verdict =
            search(Stream.concat(admitted.stream(), added.stream()).toList(), stepsMax / 2);
        if (!(verdict instanceof Verdict.Violation violation) || stuckTick(violation) > tick) {
          admitted.addAll(added);
          added.clear();
          return verdict;
        }
      }
    }
    return new Verdict.Unknown("", steps);
  }

  private static long stuckTick(Verdict.Violation violation) {
    return violation.operations().get(violation.stuck()).returnedNanos();
  }

  /// Searches until this check has taken `totalSteps`.
  private Verdict search(List<Call<M>> history, long totalSteps) {
    Verdict verdict =
        Linearizability.check(
            model,
            history.stream().map(Call::operation).toList(),
            Math.min(totalSteps, stepsMax) - steps);
    steps += verdict.steps();
    return verdict;
  }
}
