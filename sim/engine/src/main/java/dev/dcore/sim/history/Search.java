package dev.dcore.sim.history;

import dev.dcore.kernel.base.Invariant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Searches for a linearization of one object's history.
///
/// This is the depth-first search of Wing and Gong ("Testing and verifying concurrent objects",
/// JPDC 1993). It builds the linearization by appending (*placing*) one operation at a time and
/// applying it to the model. An operation may be placed next if no remaining operation returned
/// before it was invoked. The search backtracks when it reaches the return event of an operation
/// that it has not placed.
///
/// It uses Lowe's memoization ("Testing for linearizability", CCPE 2017): it never explores the
/// same set of placed operations with the same model state twice. As in Porcupine, the remaining
/// events form a linked list ([Timeline]).
///
/// Operations with an unknown outcome are treated as returning after all others. The search
/// succeeds when it reaches such a return, because every completed operation has been placed, and
/// the rest may never have happened.
///
/// Invariant: [#order] respects real-time order, and is a valid execution of the model.
final class Search<S, I, O> {
  enum Result {
    LINEARIZABLE,
    NOT_LINEARIZABLE,
    OUT_OF_STEPS
  }

  /// A set of placed operations, and the state that results.
  private record Configuration<S>(PlacedSet.Key placed, S state) {}

  /// A placed operation, and the state to restore when backtracking.
  private record Placement<S>(int operation, S before) {}

  private final SequentialModel<S, I, O> model;
  private final List<Operation<I, O>> operations;
  private final long stepsMax;
  private final Timeline timeline;
  private final PlacedSet placed;
  private final Set<Configuration<S>> explored = new LinkedHashSet<>();

  /// The partial linearization, which is also the backtracking stack.
  private final List<Placement<S>> order = new ArrayList<>();

  /// The number of completed operations in [#order], and in [#longest].
  private int completed;

  private int completedInLongest = -1;
  private List<Integer> longest = List.of();
  private int stuck = -1;
  private long steps;

  /// Prepares a search.
  ///
  /// @param operations the history's operations, sorted by invocation time
  Search(SequentialModel<S, I, O> model, List<Operation<I, O>> operations, long stepsMax) {
    this.model = model;
    this.operations = operations;
    this.stepsMax = stepsMax;
    this.timeline = new Timeline(operations);
    this.placed = new PlacedSet(operations.size());
  }

  long steps() {
    return steps;
  }

  /// Returns the partial linearization with the most completed operations, among those at which the
  /// search had to backtrack. There, the model rejects [#stuck], and no shortcut has skipped it.
  List<Integer> longest() {
    return longest;
  }

  /// Returns the index of the operation that could not be placed after [#longest], or -1 if the
  /// search never reached a dead end.
  int stuck() {
    return stuck;
  }

  Result run() {
    S state = model.initial();
    int event = timeline.first();
    while (event != Timeline.END) {
      int operation = timeline.operation(event);
      if (timeline.isInvocation(event)) {
        if (steps >= stepsMax) {
          return Result.OUT_OF_STEPS;
        }
        S after = tryPlace(state, operation);
        if (after == null) {
          event = timeline.next(event);
        } else {
          order.add(new Placement<>(operation, state));
          completed += operations.get(operation).returned() ? 1 : 0;
          // Take the operation's events out of the list. Backtracking puts them back with `unlift`.
          timeline.lift(operation);
          state = after;
          event = timeline.first();
        }
      } else if (!operations.get(operation).returned()) {
        return Result.LINEARIZABLE;
      } else {
        recordDeadEnd(operation);
        if (order.isEmpty()) {
          return Result.NOT_LINEARIZABLE;
        }
        Placement<S> last = order.removeLast();
        state = last.before;
        completed -= operations.get(last.operation).returned() ? 1 : 0;
        placed.remove(last.operation);
        timeline.unlift(last.operation);
        event = timeline.next(timeline.invocation(last.operation));
      }
    }
    return Result.LINEARIZABLE;
  }

  /// Places an operation and returns the new state. Returns null if the model rejects the operation
  /// or the resulting configuration was already explored.
  private @Nullable S tryPlace(S state, int operation) {
    steps++;
    Operation<I, O> next = operations.get(operation);
    S after = model.apply(state, next.input(), next.output());
    // An operation with an unknown outcome and no effect need not be placed at all.
    if (after == null || (!next.returned() && after.equals(state))) {
      return null;
    }
    if (makesTheLastRedundant(next, after)) {
      return null;
    }
    placed.add(operation);
    if (!explored.add(new Configuration<>(placed.key(), after))) {
      placed.remove(operation);
      return null;
    }
    return after;
  }

  /// Returns whether the last placed operation has an unknown outcome, and `next` would give the
  /// same state without it. The search also tries that order, which keeps the operation for later.
  /// Otherwise it would try each subset of the writes that failed during an outage.
  private boolean makesTheLastRedundant(Operation<I, O> next, S after) {
    return !order.isEmpty()
        && !operations.get(order.getLast().operation).returned()
        && after.equals(model.apply(order.getLast().before, next.input(), next.output()));
  }

  private void recordDeadEnd(int unplaced) {
    if (completed > completedInLongest) {
      completedInLongest = completed;
      longest = order.stream().map(Placement::operation).toList();
      stuck = unplaced;
      Invariant.check(!longest.contains(unplaced), "the stuck operation was already placed");
    }
  }
}
