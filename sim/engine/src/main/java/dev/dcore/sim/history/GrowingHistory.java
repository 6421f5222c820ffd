package dev.dcore.sim.history;

import dev.dcore.kernel.annotations.Internal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Checks a history while it is recorded, so that a run fails at the answer that no order explains.
///
/// It keeps one valid order for each object. A new answer usually fits at its end. Otherwise the
/// [Search] reorders the last few operations, then twice as many, and so on. Only a search of the
/// whole history yields a violation.
///
/// Invariant: while every verdict is [Verdict.Linearizable], each object's order respects real
/// time, is an execution of the model, and contains every operation that has returned.
@Internal
public final class GrowingHistory<S, I, O> {
  /// A search of so few steps costs less than to look for [Overwrites].
  private static final int QUICK_STEPS = 200;

  /// One operation, which is pending until [#returned] or [#refused] is called.
  public final class Call {
    private final Part part;
    private Operation<I, O> operation;

    private Call(Part part, Operation<I, O> operation) {
      this.part = part;
      this.operation = operation;
    }

    /// Records the answer, and checks the history up to it.
    public Verdict returned(O output, long nanos) {
      operation =
          new Operation<>(
              operation.client(), operation.input(), output, operation.invokedNanos(), nanos);
      if (part.unplaced.contains(this)) {
        return part.reorder(part.order.size());
      }
      int index = part.order.indexOf(this);
      return part.fits(index) ? new Verdict.Linearizable(1) : part.reorder(index);
    }

    /// Removes an operation that had no effect, and checks the history without it.
    public Verdict refused() {
      if (part.unplaced.remove(this)) {
        return new Verdict.Linearizable(0);
      }
      int index = part.order.indexOf(this);
      part.cut(index);
      part.unplaced.remove(this);
      return part.reorder(index);
    }
  }

  private final SequentialModel<S, I, O> model;
  private final long stepsMax;
  private final Map<Object, Part> parts = new LinkedHashMap<>();

  /// @param stepsMax the budget for each answer
  public GrowingHistory(SequentialModel<S, I, O> model, long stepsMax) {
    this.model = model;
    this.stepsMax = stepsMax;
  }

  public Call invoked(int client, I input, long nanos) {
    Part part = parts.computeIfAbsent(model.part(input), Part::new);
    Call call = new Call(part, Operation.unknown(client, input, nanos));
    part.unplaced.add(call);
    return call;
  }

  /// Returns whether an operation would change neither its object's initial nor its present state.
  public boolean changesNothing(I input) {
    List<S> states = parts.computeIfAbsent(model.part(input), Part::new).states;
    return Stream.of(states.getFirst(), states.getLast())
        .allMatch(state -> state.equals(model.apply(state, input, null)));
  }

  /// Checks all answers again, for a model that has become stricter.
  public Verdict recheck() {
    for (Part part : parts.values()) {
      for (int index = 0; index < part.order.size(); index++) {
        Verdict verdict = part.fits(index) ? new Verdict.Linearizable(1) : part.reorder(index);
        if (!(verdict instanceof Verdict.Linearizable)) {
          return verdict;
        }
      }
    }
    return new Verdict.Linearizable(0);
  }

  /// The history of one object.
  private final class Part {
    private final Object name;
    private final List<Call> order = new ArrayList<>();
    private final List<Call> unplaced = new ArrayList<>();

    /// The state before each operation of [#order], and after the last.
    private final List<S> states = new ArrayList<>(List.of(model.initial()));

    Part(Object name) {
      this.name = name;
    }

    boolean fits(int index) {
      Operation<I, O> operation = order.get(index).operation;
      return states
          .get(index + 1)
          .equals(model.apply(states.get(index), operation.input(), operation.output()));
    }

    void cut(int length) {
      while (order.size() > length) {
        unplaced.add(order.removeLast());
        states.removeLast();
      }
    }

    /// Places all operations that have returned, and keeps at most `kept` of the present order.
    Verdict reorder(int kept) {
      long steps = 0;
      for (int dropped = 1; ; dropped *= 2) {
        cut(kept);
        unplaced.sort(Comparator.comparingLong(call -> call.operation.invokedNanos()));
        List<Operation<I, O>> operations = unplaced.stream().map(call -> call.operation).toList();
        Search<S, I, O> search = new Search<>(model, operations, null);
        Search.Result result = search.run(states.getLast(), QUICK_STEPS);
        if (result == Search.Result.OUT_OF_STEPS) {
          search =
              new Search<>(model, operations, Overwrites.of(model, states.getLast(), operations));
          result = search.run(states.getLast(), stepsMax - steps);
        }
        steps += search.steps();
        if (result == Search.Result.LINEARIZABLE) {
          List<Call> placed = search.order().stream().map(unplaced::get).toList();
          order.addAll(placed);
          states.addAll(search.states());
          unplaced.removeAll(placed);
          return new Verdict.Linearizable(steps);
        } else if (result == Search.Result.OUT_OF_STEPS) {
          return new Verdict.Unknown(name, steps);
        } else if (kept == 0) {
          return new Verdict.Violation(name, operations, search.longest(), search.stuck(), steps);
        }
        kept = Math.max(0, kept - dropped);
      }
    }
  }
}
