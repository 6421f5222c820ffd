package dev.dcore.sim.check.model;

import dev.dcore.kernel.messaging.Outcome;
import dev.dcore.sim.history.Operation;
import dev.dcore.sim.history.SequentialModel;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Judges the answers to a protocol's clients, in a simulation and in the model checker alike.
///
/// A [SequentialModel] takes null for an unknown outcome, so it cannot reject a null answer itself.
/// This model asks it about the history's other answers instead. Null is wrong wherever it accepts
/// some of those and rejects others, because it then expects a particular value.
public final class Answers<S, I> implements SequentialModel<S, I, Object> {
  /// What a history must reach, or it proves nothing.
  static final String REQUIRED = "a client gets an answer";

  /// Stands for a null answer.
  private enum Null {
    ANSWER;

    @Override
    public String toString() {
      return "null";
    }
  }

  private final SequentialModel<S, I, Object> model;
  private final List<Object> values;
  private final Map<List<Object>, Boolean> expectsValue = new LinkedHashMap<>();

  /// @param history operations whose outputs come from [#of]
  @SuppressWarnings("unchecked") // The model gets only answers of its own protocol.
  public Answers(SequentialModel<S, I, ?> model, List<Operation<I, Object>> history) {
    this.model = (SequentialModel<S, I, Object>) model;
    this.values =
        history.stream()
            .<Object>mapMulti(
                (each, found) -> {
                  if (each.output() != null && each.output() != Null.ANSWER) {
                    found.accept(each.output());
                  }
                })
            .toList();
  }

  /// Returns the output of an operation that got this answer.
  public static Object of(@Nullable Object answer) {
    return Objects.requireNonNullElse(answer, Null.ANSWER);
  }

  /// Whether the answer says that the operation had no effect.
  public static boolean isRefusal(Object answer) {
    return answer instanceof Outcome.Rejected;
  }

  /// Whether the answer leaves the operation's outcome unknown.
  public static boolean isUnknown(Object answer) {
    return answer instanceof Outcome.Indeterminate;
  }

  /// Whether any answer is not null. Without one, the model checks only the operations' order.
  public boolean hasValues() {
    return !values.isEmpty();
  }

  @Override
  public S initial() {
    return model.initial();
  }

  @Override
  public @Nullable S apply(S state, I input, @Nullable Object output) {
    if (output != Null.ANSWER) {
      return model.apply(state, input, output);
    }
    return expectsValue.computeIfAbsent(List.of(state, input), _ -> expectsValue(state, input))
        ? null
        : model.apply(state, input, null);
  }

  private boolean expectsValue(S state, I input) {
    boolean accepts = false;
    boolean rejects = false;
    for (int i = 0; i < values.size() && !(accepts && rejects); i++) {
      try {
        boolean isValid = model.apply(state, input, values.get(i)) != null;
        accepts |= isValid;
        rejects |= !isValid;
      } catch (RuntimeException | AssertionError _) {
        // The value answers another kind of request.
      }
    }
    return accepts && rejects;
  }

  @Override
  public Object part(I input) {
    return model.part(input);
  }

  @Override
  public String describe(I input, @Nullable Object output) {
    return output == Null.ANSWER ? input + " → null" : model.describe(input, output);
  }
}
