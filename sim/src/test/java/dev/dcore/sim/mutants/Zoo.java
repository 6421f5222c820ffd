package dev.dcore.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;

import dev.dcore.kernel.testing.Soak;
import dev.dcore.sim.runtime.ParallelSeeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Runs mutants until an invariant says that something is wrong. A mutant is killed by the
/// invariants that every run is held to, never by a test made for it.
final class Zoo {
  /// A regular expression that selects mutants by a part of their name or of their source's path.
  static final String PROPERTY = "dcore.mutants";

  /// Any change of a schedule can make a recorded seed miss its mutant. Then this many more are
  /// tried: the rarest mutants are found by about one seed in 150.
  private static final int MORE_SEEDS = 1_000;

  /// Shared, so that its classes are loaded and compiled once.
  private static final MutantLoader UNCHANGED = new MutantLoader(Map.of());

  /// How a mutant ended.
  ///
  /// @param seed that found it
  /// @param seeds how many it took
  /// @param violation the first that was seen
  record Killed(Mutant mutant, long seed, int seeds, String violation) {
    @Override
    public String toString() {
      return "mutant "
          + mutant.name()
          + ": killed by seed "
          + seed
          + " after "
          + seeds
          + (seeds == 1 ? " seed (" : " seeds (")
          + violation
          + ")";
    }
  }

  private Zoo() {}

  /// The mutants that run: those that [#PROPERTY] selects, or else all in `soak` and the
  /// [FixedMutants] in `check`.
  static List<Mutant> tried(List<Mutant> mutants) {
    return mutants.stream().filter(Zoo::isTried).toList();
  }

  /// As [#tried], of one mutant.
  static boolean isTried(Mutant mutant) {
    String regex = System.getProperty(PROPERTY);
    if (regex == null) {
      return Soak.ON || FixedMutants.contains(mutant);
    }
    Predicate<String> matches = Pattern.compile(regex).asPredicate();
    return matches.test(mutant.name()) || matches.test(mutant.source());
  }

  /// One of the [FixedMutants] must be killed by the checker that its row names.
  ///
  /// @param scenario a run that is loaded anew with the mutated class
  /// @throws AssertionError when it survives
  static Killed kill(Mutant mutant, Class<? extends LongFunction<List<String>>> scenario) {
    List<Long> seeds = new ArrayList<>(List.of(mutant.seed()));
    seeds.addAll(ParallelSeeds.range(1, MORE_SEEDS));
    Killed killed =
        hunt(mutant, scenario, seeds, violation -> FixedMutants.kills(mutant, violation));
    if (killed == null) {
      throw new AssertionError(
          "mutant "
              + mutant.name()
              + " survived "
              + seeds.size()
              + " seeds: what it breaks is not checked, or does not happen"
              + (FixedMutants.contains(mutant)
                  ? ", or its message in " + FixedMutants.FILE + " is out of date"
                  : ""));
    }
    return killed;
  }

  /// Null when it survives all of these.
  static @Nullable Killed hunt(
      Mutant mutant, Class<? extends LongFunction<List<String>>> scenario, List<Long> seeds) {
    return hunt(mutant, scenario, seeds, _ -> true);
  }

  private static @Nullable Killed hunt(
      Mutant mutant,
      Class<? extends LongFunction<List<String>>> scenario,
      List<Long> seeds,
      Predicate<String> kills) {
    LongFunction<List<String>> run = load(MutantCompiler.compile(mutant), scenario);
    for (int i = 0; i < seeds.size(); i++) {
      List<String> violations = run.apply(seeds.get(i)).stream().filter(kills).toList();
      if (!violations.isEmpty()) {
        return new Killed(mutant, seeds.get(i), i + 1, violations.getFirst());
      }
    }
    return null;
  }

  /// Code without a mistake finds nothing at these mutants' seeds: else the loader would be what
  /// kills.
  static void passes(List<Mutant> mutants, Class<? extends LongFunction<List<String>>> scenario) {
    LongFunction<List<String>> run = load(UNCHANGED, scenario);

    assertNotSame(scenario, run.getClass());
    for (long seed : mutants.stream().map(Mutant::seed).distinct().toList()) {
      assertEquals(List.of(), run.apply(seed), "seed " + seed);
    }
  }

  /// @param replaced the classes that are not those of the class path
  static LongFunction<List<String>> load(
      Map<String, byte[]> replaced, Class<? extends LongFunction<List<String>>> scenario) {
    return load(new MutantLoader(replaced), scenario);
  }

  private static LongFunction<List<String>> load(
      MutantLoader loader, Class<? extends LongFunction<List<String>>> scenario) {
    try {
      Object run = loader.loadClass(scenario.getName()).getDeclaredConstructor().newInstance();
      @SuppressWarnings("unchecked") // It is the same class, loaded once more.
      LongFunction<List<String>> typed = (LongFunction<List<String>>) run;
      return typed;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
