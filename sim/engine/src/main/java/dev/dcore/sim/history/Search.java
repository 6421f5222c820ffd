package dev.dcore.sim.history;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Searches for a linearization of one object's history.
///
/// This is the depth-first search of Wing and Gong ("Testing and verifying concurrent objects",
/// JPDC 1993). It builds the linearization by appending (*placing*) one operation at a time and
/// applying it to the model. An operation may be placed next if no remaining operation returned
/// before it was invoked. The search backtracks when it has tried all of those.
///
/// It uses Lowe's memoization ("Testing for linearizability", CCPE 2017): it never explores the
/// same set of placed operations with the same model state twice. As in Porcupine, the remaining
/// events form a linked list ([Timeline]).
///
/// Operations with an unknown outcome may never have happened. The search tries them last, and
/// succeeds once it has placed every completed operation.
///
/// Invariant: [#path] respects real-time order, and is a valid execution of the model.
final class Search<S, I, O> {
  enum Result {
    LINEARIZABLE,
    NOT_LINEARIZABLE,
    OUT_OF_STEPS
  }

  /// A set of placed operations that have completed, and the state that results.
  private record Configuration<S>(PlacedSet.Key placed, S state) {}

  /// A point of the search.
  private final class Frame {
    /// The operation that led here, or -1 at the start.
    final int operation;

    final S state;

    /// The placed operations with an unknown outcome, as a set of their [#ranks].
    final BigInteger unknown;

    final int[] next;
    int tried;

    Frame(int operation, S state, BigInteger unknown) {
      this.operation = operation;
      this.state = state;
      this.unknown = unknown;
      int[] invoked = timeline.invoked();
      this.next = overwrites == null ? invoked : overwrites.worthTrying(state, invoked);
    }
  }

  private final SequentialModel<S, I, O> model;
  private final List<Operation<I, O>> operations;
  private final @Nullable Overwrites<S, I, O> overwrites;
  private final Timeline timeline;
  private final PlacedSet placed;

  /// Numbers the operations with an unknown outcome.
  private final Map<Integer, Integer> ranks = new LinkedHashMap<>();

  /// For each configuration, the unknown operations with which it was first explored.
  private final Map<Configuration<S>, BigInteger> explored = new LinkedHashMap<>();

  private final Set<Map.Entry<Configuration<S>, BigInteger>> exploredAgain = new LinkedHashSet<>();

  /// The partial linearization, which is also the backtracking stack.
  private final List<Frame> path = new ArrayList<>();

  /// The number of completed operations in [#path], and in [#longest].
  private int completed;

  private int completedInLongest = -1;
  private List<Integer> longest = List.of();
  private int stuck = -1;
  private long steps;

  /// Prepares a search.
  ///
  /// @param operations the history's operations, sorted by invocation time
  Search(
      SequentialModel<S, I, O> model,
      List<Operation<I, O>> operations,
      @Nullable Overwrites<S, I, O> overwrites) {
    this.model = model;
    this.operations = operations;
    this.overwrites = overwrites;
    this.timeline = new Timeline(operations);
    this.placed = new PlacedSet(operations.size());
    for (int i = 0; i < operations.size(); i++) {
      if (!operations.get(i).returned()) {
        ranks.put(i, ranks.size());
        placed.add(i); // A gap would make the set's keys long.
      }
    }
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

  /// Returns the linearization that the search has found, as indexes of the operations.
  List<Integer> order() {
    return path.stream().skip(1).map(frame -> frame.operation).toList();
  }

  /// Returns the state after each operation of [#order].
  List<S> states() {
    return path.stream().skip(1).map(frame -> frame.state).toList();
  }

  Result run(S initial, long stepsMax) {
    path.add(new Frame(-1, initial, BigInteger.ZERO));
    while (completed < operations.size() - ranks.size()) {
      Frame last = path.getLast();
      if (last.tried < last.next.length) {
        if (steps >= stepsMax) {
          return Result.OUT_OF_STEPS;
        }
        tryPlace(last, last.next[last.tried++]);
        continue;
      }
      if (completed > completedInLongest) {
        completedInLongest = completed;
        longest = order();
        stuck = timeline.invoked()[0];
      }
      if (path.size() == 1) {
        return Result.NOT_LINEARIZABLE;
      }
      path.removeLast();
      timeline.unlift(last.operation);
      if (operations.get(last.operation).returned()) {
        placed.remove(last.operation);
        completed--;
      }
    }
    return Result.LINEARIZABLE;
  }

  /// Places an operation, unless the model rejects it or that can lead to nothing new.
  private void tryPlace(Frame last, int operation) {
    steps++;
    Operation<I, O> next = operations.get(operation);
    S after = model.apply(last.state, next.input(), next.output());
    // An operation with an unknown outcome and no effect need not be placed at all.
    if (after == null
        || (!next.returned() && after.equals(last.state))
        || makesTheLastRedundant(next, after)) {
      return;
    }
    Integer rank = ranks.get(operation);
    BigInteger unknown = rank == null ? last.unknown : last.unknown.setBit(rank);
    if (rank == null) {
      placed.add(operation);
    }
    if (isNew(new Configuration<>(placed.key(), after), unknown)) {
      timeline.lift(operation);
      completed += rank == null ? 1 : 0;
      path.add(new Frame(operation, after, unknown));
    } else if (rank == null) {
      placed.remove(operation);
    }
  }

  /// A path that has used fewer unknown operations can continue in every way that this one can.
  private boolean isNew(Configuration<S> configuration, BigInteger unknown) {
    BigInteger first = explored.putIfAbsent(configuration, unknown);
    return first == null
        || (first.andNot(unknown).signum() != 0
            && exploredAgain.add(Map.entry(configuration, unknown)));
  }

  /// Returns whether the last placed operation has an unknown outcome, and `next` would give the
  /// same state without it. The search also tries that order, which keeps the operation for later.
  /// Otherwise it would try each subset of the writes that failed during an outage.
  private boolean makesTheLastRedundant(Operation<I, O> next, S after) {
    return ranks.containsKey(path.getLast().operation)
        && after.equals(model.apply(path.get(path.size() - 2).state, next.input(), next.output()));
  }
}
