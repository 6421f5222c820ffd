package dev.dcore.sim.check.calls;

import dev.dcore.sim.check.NotCheckable;
import dev.dcore.sim.check.model.ObjectStates;
import dev.dcore.sim.history.SequentialModel;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Makes a plain mutable object a [SequentialModel], whose states are numbers. If the object throws
/// an exception, the call cannot succeed in that state.
final class Model<M> implements SequentialModel<Integer, Call<M>, Value> {
  /// Seeds run in parallel, and share the heap with the program.
  private static final long STATE_BYTES_MAX = 128L << 20;

  /// What a call does in one state. Exactly one of `result` and `thrown` is null.
  record Step(int after, @Nullable Value result, @Nullable String thrown) {
    @Override
    public String toString() {
      return result != null ? "returns " + result : "throws " + thrown;
    }
  }

  private record Start(int state, long callTick) {}

  /// Names the model in the path of fields that an error shows.
  private record History(Object model) {}

  private final M object;
  private final ObjectStates states;
  private final Map<Start, Step> steps = new LinkedHashMap<>();

  Model(M object) {
    this.object = object;
    this.states = new ObjectStates(new History(object));
    int _ = states.save();
  }

  @Override
  public Integer initial() {
    return 0;
  }

  @Override
  public @Nullable Integer apply(Integer state, Call<M> call, @Nullable Value output) {
    Step step = step(state, call);
    return output == null || output.equals(step.result) ? step.after : null;
  }

  Step step(int state, Call<M> call) {
    return steps.computeIfAbsent(new Start(state, call.invokedTick), _ -> execute(state, call));
  }

  private Step execute(int state, Call<M> call) {
    if (states.sizeBytes() > STATE_BYTES_MAX) {
      throw new NotCheckable("its model has too many states: make fewer calls, or a smaller model");
    }
    states.restore(state);
    Value result = null;
    String thrown = null;
    try {
      result = Value.of(call.action.onModel().apply(object));
    } catch (RuntimeException | AssertionError e) {
      thrown = e.toString();
    }
    return new Step(states.save(), result, thrown);
  }
}
