package dev.dcore.sim.history;

import dev.dcore.kernel.annotations.Internal;
import java.util.List;

/// The result of a linearizability check.
@Internal
public sealed interface Verdict {
  /// Returns the effort of the search: how many times it tried an operation on the sequential
  /// model.
  long steps();

  /// Some order of the operations explains every result.
  record Linearizable(long steps) implements Verdict {}

  /// No order of the operations explains every result.
  ///
  /// @param part the object, such as a key, whose history is not linearizable; see
  ///   [SequentialModel#part]
  /// @param operations all operations on that object, sorted by invocation time
  /// @param placed the valid order with the most completed operations, as indexes into `operations`
  /// @param stuck the index of the operation at which the search failed. It is the next one to
  ///   return, but it cannot be appended to `placed`
  record Violation(
      Object part,
      List<? extends Operation<?, ?>> operations,
      List<Integer> placed,
      int stuck,
      long steps)
      implements Verdict {
    public Violation {
      operations = List.copyOf(operations);
      placed = List.copyOf(placed);
    }
  }

  /// The search exhausted its budget without a verdict.
  ///
  /// @param part the object whose history is undecided
  record Unknown(Object part, long steps) implements Verdict {}
}
