package dev.dcore.checks.libraries;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.loading.Reuse;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.service.Trial;
import java.util.List;
import java.util.stream.Stream;

/// Runs the [Programs] with the given seeds in a separate JVM.
final class Seeded {
  /// The seed of the warm-up run, which loads the classes that later runs reuse.
  private static final long WARM_UP = 1;

  private Seeded() {}

  static Simulated.Outcome attempt(Programs program, long seed) {
    // The random faults do not give way to the aimed ones, so that a single seed has both.
    var choices =
        new RunChoices(
            label -> label.endsWith("/skipped") || label.endsWith("/replaced"), _ -> false);
    return Simulated.attempt(new Trial(seed, 0, FaultChoice.DRAWN, choices, _ -> {}), program::run);
  }

  /// Runs the seed and returns a line with its trace hash, faults and verdict.
  private static String line(Programs program, long seed) {
    long before = Reuse.runs();
    Simulated.Outcome end = attempt(program, seed);
    String verdict = end.why().isEmpty() ? "passes" : end.why();
    String remark = Reuse.isOn() && Reuse.runs() == before ? ", but reuses no classes" : "";
    return "%s %s %s %s %s%s"
        .formatted(program, seed, end.traceHash(), end.faults(), verdict, remark);
  }

  /// @param words a comma-separated list of seeds, followed by the names of the programs
  public static void main(String[] words) {
    List<Long> seeds = Stream.of(words[0].split(",")).map(Long::valueOf).toList();
    for (int i = 1; i < words.length; i++) {
      Programs program = Programs.valueOf(words[i]);
      if (Reuse.isOn()) {
        var _ = attempt(program, WARM_UP);
      }
      seeds.forEach(seed -> IO.println(line(program, seed)));
    }
  }
}
