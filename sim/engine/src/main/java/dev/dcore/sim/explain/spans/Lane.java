package dev.dcore.sim.explain.spans;

import dev.dcore.kernel.internal.base.ShownText;

/// A thread, a database session, or a machine as a whole.
///
/// @param machine the machine's name, `main` for the test, or `network`
/// @param number tells apart the threads that share a name; 0 for other lanes
public record Lane(String machine, String name, int number) {
  public Lane {
    name = ShownText.inline(name);
  }

  /// Returns the lane for what happens to a whole machine.
  public static Lane of(String machine) {
    return new Lane(machine, machine, 0);
  }

  @Override
  public String toString() {
    return equals(of(machine)) ? machine : machine + " \"" + name + '"';
  }
}
