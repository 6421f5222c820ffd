package dev.dcore.sim.check.model;

import java.util.function.UnaryOperator;

/// Thrown when one of the model checker's [Assumptions] proves false. The search then restarts
/// without it.
final class Refuted extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient UnaryOperator<Assumptions> correction;

  Refuted(UnaryOperator<Assumptions> correction) {
    super(null, null, false, false);
    this.correction = correction;
  }

  Assumptions correct(Assumptions refuted) {
    return correction.apply(refuted);
  }
}
