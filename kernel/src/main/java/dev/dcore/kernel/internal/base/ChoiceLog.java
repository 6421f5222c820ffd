package dev.dcore.kernel.internal.base;

/// Lets the simulator observe and override every random value that a node draws. The simulator may
/// replace a draw with its *quiet value*, which is the outcome in which nothing unusual happens
/// (see `Choice`). It minimizes a failing run by replacing all draws except the few that cause the
/// failure.
@FunctionalInterface
public interface ChoiceLog {
  /// Neither records nor changes any draw.
  ChoiceLog NONE = label -> (ordinal, drawn, quiet) -> drawn;

  /// Returns the observer for the sequence of draws with this label. This method is called once per
  /// sequence, so that individual draws need no lookup by label.
  ///
  /// @param label the names of the node, the subsystem and the choice, separated by slashes
  Track track(String label);

  /// Observes the draws of one label.
  @FunctionalInterface
  interface Track {
    /// Observes one draw, and decides its result.
    ///
    /// @param ordinal the number of earlier draws with this label
    /// @return the value that the run must use: `drawn` or `quiet`
    long settle(long ordinal, long drawn, long quiet);

    /// Like [#settle(long, long, long)], for a draw between `quiet` and `highest`, both included. A
    /// model checker may return any value of that range.
    default long settle(long ordinal, long drawn, long quiet, long highest) {
      return settle(ordinal, drawn, quiet);
    }

    /// Returns the observer for draws that already equal their quiet value. Most draws do, because
    /// most of them decide not to inject a rare fault. As an optimization, an implementation can
    /// share one such observer among many labels, so that it stays in the CPU cache.
    default Track ofQuiet() {
      return this;
    }
  }
}
