package dev.dcore.sim.machines;

import dev.dcore.kernel.base.Choice;

/// A place in the code at which the threads of one process can be preempted.
final class Site {
  final int number;

  /// Decides whether to preempt, with one draw for each visit.
  final Choice preempts;

  long visits;

  /// The number of consecutive turns in which a thread has used up its time slice here.
  int slices;

  /// The turn of the last visit.
  long turn;

  int visitsInTurn;

  Site(int number, Choice preempts) {
    this.number = number;
    this.preempts = preempts;
  }

  /// Returns a label for draws about the current visit. Such a draw keeps its value when shrinking
  /// removes other preemptions.
  String visitLabel() {
    return number + "#" + visits;
  }
}
