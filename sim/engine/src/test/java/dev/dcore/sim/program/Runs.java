package dev.dcore.sim.program;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.service.Trial;
import java.util.List;

/// Trials for the tests of whole programs.
final class Runs {
  private Runs() {}

  static Trial drawn(long seed) {
    return new Trial(seed, 3, FaultChoice.DRAWN, _ -> {});
  }

  static Trial calm(long seed) {
    return new Trial(seed, 3, new FaultChoice(List.of(), FaultChoice.Strength.NONE), _ -> {});
  }

  static Trial heavy(long seed, FaultKind... kinds) {
    return new Trial(seed, 3, new FaultChoice(List.of(kinds), FaultChoice.Strength.HEAVY), _ -> {});
  }

  /// Fails the test unless the program passes without faults.
  static void calmly(Simulated.Program main) {
    calmly(1, main);
  }

  static void calmly(long seed, Simulated.Program main) {
    ProgramRun program = new ProgramRun(calm(seed), main);
    program.requirePassed(program.run());
  }

  /// Runs the program without faults and returns why it failed, or an empty string if it passed.
  static String why(Simulated.Program main) {
    return Simulated.attempt(calm(1), main).why();
  }
}
