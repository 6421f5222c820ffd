package dev.dcore.sim.history;

import dev.dcore.kernel.annotations.Internal;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The sequential specification of a key-value map, for checking linearizability. Each operation
/// touches one key, so the model's state is the value of a single key. Values are strings. If the
/// real values are not, record a short, distinct string for each.
@Internal
public final class KeyValueModel
    implements SequentialModel<KeyValueModel.Value, KeyValueModel.Input, KeyValueModel.Output> {
  private static final Value ABSENT = new Value(null);

  /// The value of a key.
  ///
  /// @param text the value, or null if the key does not exist
  public record Value(@Nullable String text) {
    @Override
    public String toString() {
      return text == null ? "nothing" : text;
    }
  }

  /// The operations.
  public sealed interface Input {
    String key();

    record Get(String key) implements Input {}

    record Put(String key, String value) implements Input {}

    record Delete(String key) implements Input {}

    /// Puts `value` if the key holds `expected`. A null `expected` means that the key must not
    /// exist.
    record CompareAndSet(String key, @Nullable String expected, String value) implements Input {}
  }

  /// The results.
  public sealed interface Output {
    record Done() implements Output {}

    /// The result of a get.
    ///
    /// @param value the value that was read, or null if the key does not exist
    record Found(@Nullable String value) implements Output {}

    /// The result of a compare-and-set. `applied` is true if the key had the expected value.
    record Compared(boolean applied) implements Output {}
  }

  @Override
  public Value initial() {
    return ABSENT;
  }

  /// Returns the next state, or null if the operation cannot have produced `output` in this state.
  /// A null `output` means that the result is unknown.
  @Override
  public @Nullable Value apply(Value state, Input input, @Nullable Output output) {
    return switch (input) {
      case Input.Put(String _, String value) -> new Value(value);
      case Input.Delete _ -> ABSENT;
      case Input.Get _ ->
          output == null || output.equals(new Output.Found(state.text)) ? state : null;
      case Input.CompareAndSet(String _, String expected, String value) -> {
        boolean applies = Objects.equals(expected, state.text);
        boolean outputMatches = output == null || output.equals(new Output.Compared(applies));
        yield !outputMatches ? null : applies ? new Value(value) : state;
      }
    };
  }

  /// Partitions the history by key, so that each key is checked separately.
  @Override
  public Object part(Input input) {
    return input.key();
  }

  @Override
  public String describe(Input input, @Nullable Output output) {
    String operation =
        switch (input) {
          case Input.Get _ -> "get";
          case Input.Put(String _, String value) -> "put " + value;
          case Input.Delete _ -> "delete";
          case Input.CompareAndSet(String _, String expected, String value) ->
              "cas " + new Value(expected) + " " + value;
        };
    return switch (output) {
      case null -> operation + " → ?";
      case Output.Done _ -> operation;
      case Output.Found(String value) -> operation + " → " + new Value(value);
      case Output.Compared(boolean applied) -> operation + (applied ? " → yes" : " → no");
    };
  }
}
