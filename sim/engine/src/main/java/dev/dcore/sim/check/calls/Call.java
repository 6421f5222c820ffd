package dev.dcore.sim.check.calls;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.sim.explain.spans.Span;
import dev.dcore.sim.history.Operation;
import org.jspecify.annotations.Nullable;

/// One recorded call. Virtual time stands still while threads compute, so calls are ordered by
/// *ticks*, which count the invocations and returns of a history.
final class Call<M> {
  final Action<M> action;
  final String caller;
  final String line;
  final long invokedTick;
  final long invokedNanos;

  long returnedTick = Operation.NEVER;
  long returnedNanos = Operation.NEVER;

  /// Null while the outcome is unknown.
  @Nullable Value result;

  /// The class of the exception that ended the call, if one did.
  @Nullable String failure;

  /// Null unless the run is traced.
  @Nullable Span span;

  Call(Action<M> action, String caller, String line, long invokedTick, long invokedNanos) {
    this.action = action;
    this.caller = caller;
    this.line = line;
    this.invokedTick = invokedTick;
    this.invokedNanos = invokedNanos;
  }

  boolean hasReturned() {
    return result != null;
  }

  Operation<Call<M>, Value> operation() {
    return new Operation<>(0, this, result, invokedTick, returnedTick);
  }

  @Override
  public String toString() {
    String name = ShownText.of(action.name());
    if (result == null) {
      return name + (failure == null ? " has not returned" : " throws " + failure);
    }
    return name + (result.equals(Value.NONE) ? " succeeds" : " returns " + result);
  }
}
