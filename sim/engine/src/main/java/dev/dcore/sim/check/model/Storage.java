package dev.dcore.sim.check.model;

/// A durable value or key-value store that belongs to a [ModelHost], which is a node in the model
/// checker. Its contents survive crashes.
interface Storage {
  /// Returns whether a write is in flight.
  boolean saving();

  /// Makes the oldest write in flight durable, and runs its callbacks.
  void complete();

  /// Simulates a crash. The [Turn], which supplies the current step's nondeterministic choices,
  /// decides which writes in flight survive.
  ///
  /// @return whether a write was lost
  boolean crash(Turn turn);
}
