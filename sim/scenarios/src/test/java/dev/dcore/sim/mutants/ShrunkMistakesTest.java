package dev.dcore.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.runtime.ParallelSeeds;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A run that detects a mutant must shrink to a size that a person can follow. `ShrinkTest` is the
/// short form.
@Tag("slow")
@Tag("soak")
@Tag("soak-only")
final class ShrunkMistakesTest {
  /// The limit for the one mutant that may exceed `ShrunkRun.FEW`.
  private static final int SURPRISES_MAX = 100;

  private static final int SEEDS = 1_000;

  @Test
  void allButOneNeedFewSurprisesAndNoneMany() {
    List<Mutant> tried =
        Stream.of(ConsensusMutants.ALL, MembershipMutants.ALL).flatMap(List::stream).toList();
    List<Integer> left =
        ParallelSeeds.run(ParallelSeeds.range(0, tried.size()), i -> surprises(tried.get((int) i)));

    Map<String, Integer> more = new TreeMap<>();
    for (int i = 0; i < tried.size(); i++) {
      if (left.get(i) > ShrunkRun.FEW) {
        more.put(tried.get(i).name(), left.get(i));
      }
    }
    String message = "surprises that are left: " + more;
    assertTrue(more.size() <= 1, message);
    assertTrue(Collections.max(left) <= SURPRISES_MAX, message);
  }

  private static int surprises(Mutant mutant) {
    long began = System.nanoTime();
    List<String> shrunk = shrink(mutant);
    long seconds = (System.nanoTime() - began) / 1_000_000_000;
    System.out.println(mutant.name() + ", " + seconds + " s: " + String.join("\n  ", shrunk));
    return Integer.parseInt(shrunk.getFirst());
  }

  private static List<String> shrink(Mutant mutant) {
    Class<? extends ShrunkRun> run =
        ConsensusMutants.ALL.contains(mutant)
            ? ShrunkRun.OfConsensus.class
            : MembershipMutants.AMONG_FEW.contains(mutant)
                ? ShrunkRun.OfFew.class
                : ShrunkRun.OfMembership.class;
    LongFunction<List<String>> loaded = Zoo.load(MutantCompiler.compile(mutant), run);
    return Stream.concat(Stream.of(mutant.seed()), ParallelSeeds.range(1, SEEDS).stream())
        .map(loaded::apply)
        .filter(words -> !words.isEmpty())
        .findFirst()
        .orElseThrow(() -> new AssertionError("no run finds " + mutant.name()));
  }
}
