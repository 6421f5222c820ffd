package dev.dcore.sim.check.model;

import java.util.List;

/// The inputs that make a node take a step in the model checker. An input is packed into an `int`
/// together with one argument.
enum Input {
  START,
  CRASH,
  /// Delivers a message. The argument is its id.
  RECEIVE,
  /// Fires a timer. The argument is its index among the pending timers.
  FIRE,
  /// Completes a write. The argument is the index of the durable value or store.
  SAVE,
  /// Invokes a client operation. The argument is its number.
  ASK,
  /// Delivers a failure detector's verdict, which toggles a member between alive and dead. The
  /// argument is that member's index.
  JUDGE;

  private static final int BITS = 3;
  private static final List<Input> ALL = List.of(values());

  @SuppressWarnings("EnumOrdinal") // The ordinal is never persisted.
  int of(int argument) {
    return argument << BITS | ordinal();
  }

  static Input kind(int input) {
    return ALL.get(input & ((1 << BITS) - 1));
  }

  static int argument(int input) {
    return input >>> BITS;
  }
}
