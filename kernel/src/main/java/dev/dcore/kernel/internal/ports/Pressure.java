package dev.dcore.kernel.internal.ports;

import dev.dcore.kernel.service.Question;

/// How far a node has been behind its work in about the last minute.
///
/// @param lateShare the fraction of that time in which the event loop had an overdue timer
/// @param shedCalls the calls to the store that were refused because they would have been too late
public record Pressure(double lateShare, long shedCalls) {
  public record Ask() implements Question<Pressure> {}

  /// Adds calls that a port has refused.
  public record Shed(int calls) implements Question<Boolean> {}
}
