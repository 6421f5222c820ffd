package dev.dcore.sim.check.model;

import dev.dcore.kernel.service.Outcome;
import dev.dcore.sim.history.Operation;
import dev.dcore.sim.history.SequentialModel;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Judges the answers to a protocol's clients, in a simulation and in the model checker alike.
///
/// A [SequentialModel] takes null for an unknown outcome, so it cannot reject a null answer itself.
/// This model asks it about the history's other answers and arguments instead. Null is wrong
/// wherever it accepts some of those and rejects others, because it then expects a particular
/// value.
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
  private final Set<Object> values = new LinkedHashSet<>();
  private boolean hasValues;
  private final Map<List<Object>, Boolean> expectsValue = new LinkedHashMap<>();

  /// @param history operations whose outputs come from [#of]
  @SuppressWarnings("unchecked") // The model gets only answers of its own protocol.
  public Answers(SequentialModel<S, I, ?> model, List<Operation<I, Object>> history) {
    this.model = (SequentialModel<S, I, Object>) model;
    history.forEach(each -> add(each.input(), each.output()));
  }

  /// Adds an operation of the history. The model may then reject null where it has accepted it.
  public void add(I input, @Nullable Object output) {
    if (output != null && output != Null.ANSWER) {
      values.add(output);
      hasValues = true;
    }
    // A write may answer `ok`, so its value is only in the request. A zero could mean "absent".
    values.addAll(arguments(input).values());
    expectsValue.clear();
  }

  /// Returns the components of a record by name, without those that are null, empty or zero.
  private static Map<String, Object> arguments(@Nullable Object request) {
    Map<String, Object> arguments = new LinkedHashMap<>();
    if (request instanceof Record) {
      for (RecordComponent component : request.getClass().getRecordComponents()) {
        try {
          Method accessor = component.getAccessor();
          Object value = accessor.trySetAccessible() ? accessor.invoke(request) : null;
          if (value != null && !List.of("", "0", "false").contains(value.toString())) {
            arguments.put(component.getName(), value);
          }
        } catch (ReflectiveOperationException _) {
          // The component is no candidate.
        }
      }
    }
    return arguments;
  }

  /// Names a request's class and the components that are set, such as `Op()` or `Op(value)`.
  static String kindOf(Object request) {
    String set = String.join(", ", arguments(request).keySet());
    return request.getClass().getSimpleName() + "(" + set + ")";
  }

  /// Returns a common [kind][#kindOf] of request that has never been answered.
  public static <I> Optional<String> neverAnswered(List<Operation<I, Object>> history) {
    Map<String, List<Operation<I, Object>>> kinds = new TreeMap<>();
    for (Operation<I, Object> each : history) {
      kinds.computeIfAbsent(kindOf(each.input()), _ -> new ArrayList<>()).add(each);
    }
    // Faults can hit all of a few requests.
    return kinds.entrySet().stream()
        .filter(each -> each.getValue().size() >= Math.max(3, history.size() / 10))
        .filter(each -> each.getValue().stream().noneMatch(Operation::returned))
        .map(Map.Entry::getKey)
        .findFirst();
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
    return hasValues;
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
    for (Iterator<Object> each = values.iterator(); each.hasNext() && !(accepts && rejects); ) {
      try {
        boolean isValid = model.apply(state, input, each.next()) != null;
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
