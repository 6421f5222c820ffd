package dev.dcore.sim.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.service.Trial;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Runs simulations for the process tests. Processes report to the test through [#say].
final class Trials {
  private Trials() {}

  /// A test body. It receives the live list of lines that its processes report.
  interface Test {
    void run(List<String> said) throws Exception;
  }

  /// Reports a line to the test. Call this from a simulated process.
  @SuppressWarnings("unchecked")
  static void say(Object line) {
    Simulated.shared("said", Consumer.class).accept(String.valueOf(line));
  }

  static Simulated.Outcome attempt(long seed, FaultChoice faults, Test test) {
    return Simulated.attempt(
        new Trial(seed, 0, faults, _ -> {}),
        () -> {
          List<String> said = new ArrayList<>();
          Simulated.share("said", (Consumer<String>) said::add);
          test.run(said);
        });
  }

  static FaultChoice heavy(FaultKind... kinds) {
    return new FaultChoice(List.of(kinds), FaultChoice.Strength.HEAVY);
  }

  static Simulated.Outcome calmly(Test test) {
    return attempt(1, new FaultChoice(List.of(), FaultChoice.Strength.NONE), test);
  }

  static void passes(Test test) {
    assertPassed(calmly(test));
  }

  static void assertPassed(Simulated.Outcome end) {
    assertEquals("", end.why(), () -> end.details() + "\n" + String.join("\n", end.lately()));
  }

  /// Runs a program to completion without faults and returns the lines it reported.
  static List<String> saidBy(Class<?> main, String... arguments) {
    List<String> all = new ArrayList<>();
    passes(
        said -> {
          Simulated.machine("one").start(main, arguments).awaitExit();
          all.addAll(said);
        });
    return all;
  }
}
