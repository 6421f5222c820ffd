package dev.dcore.sim.check.model;

import dev.dcore.kernel.internal.base.Mix;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One outcome of a node's step in the model checker. States, messages and values are represented
/// by the ids that [Nodes] assigns.
///
/// @param local the id of the node's next state
/// @param globals the id of the next state of the variables that all nodes share ([Globals])
/// @param sent the ids of the sent messages, in order
/// @param events the invocations and responses of client operations
/// @param usesTime whether the step read the clock or set a deadline
/// @param script the random choices that lead to this outcome
/// @param thrown the exception that the step threw, or null. If there is one, the step has no next
///   state
record Move(
    int local,
    int globals,
    int[] sent,
    List<Event> events,
    boolean usesTime,
    int[] script,
    @Nullable Throwable thrown) {
  /// The invocation or the response of an operation.
  record Event(int operation, boolean response, int value) {}

  /// The state and input of a step, which determine its possible outcomes.
  ///
  /// @param input the event that triggers the step, encoded as described in [Input]
  /// @param time the id of the node's time in [Clocks]
  record Cause(int local, int input, int time, int globals) {
    @Override
    public int hashCode() {
      return (int) Mix.combine((long) local << 32 | input, (long) time << 32 | globals);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Cause that
          && local == that.local
          && input == that.input
          && time == that.time
          && globals == that.globals;
    }
  }

  /// Returns whether the step has no effect at all.
  boolean isIdle(Cause cause) {
    return local == cause.local && globals == cause.globals && sent.length == 0 && events.isEmpty();
  }

  boolean sameAs(Move other) {
    return local == other.local
        && globals == other.globals
        && usesTime == other.usesTime
        && Arrays.equals(sent, other.sent)
        && events.equals(other.events);
  }
}
