package dev.dcore.sim.aim;

import static dev.dcore.sim.aim.AimedFault.Family.ABSENCE;
import static dev.dcore.sim.aim.AimedFault.Family.CRASH;
import static dev.dcore.sim.aim.AimedFault.Family.DELAY;
import static dev.dcore.sim.aim.AimedFault.Family.ERROR;
import static dev.dcore.sim.aim.AimedFault.Family.STALL;

import dev.dcore.sim.aim.AimedFault.Family;
import java.util.List;
import java.util.stream.Stream;

/// What one seed concentrates on. Any 20 consecutive seeds have each entry of [#CYCLE] once.
///
/// @param isEager whether faults strike early and often, with errors throughout. That suits a short
///   workload. The other seeds are *patient*: they let the program reach its late places
/// @param families all families, in the order of preference
record Focus(boolean isEager, List<Family> families) {
  /// Delays and absences lead most often, because a run has time for only a few. Each preemption
  /// strategy gets every third entry.
  private static final List<Focus> CYCLE =
      List.of(
          patient(DELAY, ABSENCE),
          eager(CRASH, STALL),
          eager(STALL, DELAY),
          patient(ABSENCE, CRASH),
          patient(DELAY, STALL),
          patient(CRASH, ERROR),
          eager(DELAY, CRASH),
          patient(ABSENCE, DELAY),
          patient(DELAY, ABSENCE),
          eager(CRASH, DELAY),
          eager(ERROR, STALL),
          patient(ABSENCE, ERROR),
          patient(DELAY, ABSENCE),
          patient(CRASH, STALL),
          eager(ABSENCE, CRASH));

  static Focus of(long seed) {
    return CYCLE.get(Math.floorMod(turn(seed), CYCLE.size()));
  }

  /// Returns the seed's position among those that aim.
  static long turn(long seed) {
    return seed - Math.floorDiv(seed + 2, 4);
  }

  private static Focus eager(Family first, Family second) {
    return new Focus(true, startingWith(first, second));
  }

  private static Focus patient(Family first, Family second) {
    return new Focus(false, startingWith(first, second));
  }

  private static List<Family> startingWith(Family first, Family second) {
    return Stream.of(first, second, ABSENCE, CRASH, ERROR, STALL, DELAY).distinct().toList();
  }
}
