package dev.dcore.sim.check.calls;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.sim.history.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/// The few calls that explain a violation, taken from the longest valid order that the search
/// found.
///
/// @param stuck the call whose result cannot follow that order
/// @param expected what the model does for that call at the end of the order
/// @param calls by time of invocation: the calls that began and ended the last state in which the
///   result was right, the first that proves that this state was over, the last change of the
///   state, and `stuck`
record Conflict<M>(Call<M> stuck, Model.Step expected, List<Call<M>> calls) {
  /// If no state ever allowed the result, this many of the last changes are shown.
  private static final int CHANGES_SHOWN = 3;

  static <M> Conflict<M> of(Model<M> model, Verdict.Violation violation) {
    @SuppressWarnings("unchecked") // A violation holds the calls that the model checked.
    List<Call<M>> all = violation.operations().stream().map(it -> (Call<M>) it.input()).toList();
    Call<M> stuck = all.get(violation.stuck());
    List<Call<M>> order = violation.placed().stream().map(all::get).toList();

    List<Call<M>> changes = new ArrayList<>();
    int outdating = -1;
    int state = model.initial();
    for (Call<M> call : order) {
      int after = model.step(state, call).after();
      if (after != state) {
        outdating = model.apply(state, stuck, stuck.result) != null ? changes.size() : outdating;
        changes.add(call);
      }
      state = after;
    }

    Set<Call<M>> shown = new LinkedHashSet<>(List.of(stuck));
    if (outdating < 0) {
      shown.addAll(changes.subList(Math.max(0, changes.size() - CHANGES_SHOWN), changes.size()));
    } else {
      shown.addAll(changes.subList(Math.max(0, outdating - 1), outdating + 1));
      shown.add(changes.getLast());
      order.stream()
          .skip(order.indexOf(changes.get(outdating)))
          .filter(each -> each.returnedTick < stuck.invokedTick)
          .findFirst()
          .ifPresent(shown::add);
    }
    return new Conflict<>(
        stuck,
        model.step(state, stuck),
        shown.stream().sorted(Comparator.comparingLong(each -> each.invokedTick)).toList());
  }

  String summary() {
    return ShownText.of(stuck + ", but the model " + expected + " (" + stuck.line + ")");
  }

  String table() {
    return calls.stream()
        .map(Conflict::row)
        .collect(Collectors.joining("\n", "  the calls that conflict:\n", ""));
  }

  private static String row(Call<?> call) {
    String end = call.hasReturned() ? seconds(call.returnedNanos) : "?";
    return ShownText.of(
        "%8s to %-7s %s: %s (%s)"
            .formatted(seconds(call.invokedNanos), end, call.caller, call, call.line));
  }

  private static String seconds(long nanos) {
    return String.format(Locale.ROOT, "%.3f", nanos / 1e9);
  }
}
