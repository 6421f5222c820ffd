package dev.dcore.sim.history;

import dev.dcore.kernel.annotations.ExtensionPoint;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The sequential specification of an object: how it behaves when operations run one at a time. A
/// model must be pure, giving equal results for equal arguments.
///
/// @param <S> the object's state: immutable, with `equals` and `hashCode`
/// @param <I> the input of an operation
/// @param <O> the output of an operation
@ExtensionPoint
public interface SequentialModel<S, I, O> {
  /// Returns the model of a register, a single variable. Each request is answered with the value
  /// that it leaves there: a read with the latest value, and a write with its own.
  ///
  /// ```java
  /// SequentialModel.register(0L, request -> request instanceof Write(long value) ? value : null)
  /// ```
  ///
  /// @param written returns the value that a request writes, or null for a read
  static <I, V> SequentialModel<V, I, V> register(V initial, Function<I, @Nullable V> written) {
    return new SequentialModel<>() {
      @Override
      public V initial() {
        return initial;
      }

      @Override
      public @Nullable V apply(V before, I request, @Nullable V answer) {
        V after = Objects.requireNonNullElse(written.apply(request), before);
        return answer == null || answer.equals(after) ? after : null;
      }
    };
  }

  /// Returns the object's state before the first operation.
  S initial();

  /// Applies one operation.
  ///
  /// @param output the result that the client observed, or null if it is unknown, in which case any
  ///   result is valid
  /// @return the next state, or null if an object in this state could not have produced the output
  @Nullable S apply(S state, I input, @Nullable O output);

  /// Returns an identifier of the object that an operation affects, such as the key of a map. The
  /// checker splits the history by this identifier and checks each part separately, because short
  /// histories are far cheaper to check. This is sound: a history is linearizable if and only if
  /// the history of each object is (Herlihy and Wing 1990, theorem 1).
  default Object part(I input) {
    return ""; // By default, all operations affect the same object.
  }

  /// Returns a readable description of an operation.
  default String describe(I input, @Nullable O output) {
    return input + (output == null ? " → ?" : " → " + output);
  }
}
