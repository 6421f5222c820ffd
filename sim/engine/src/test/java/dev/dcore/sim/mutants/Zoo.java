package dev.dcore.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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

/// Runs mutants until an invariant is violated. A mutant must be killed by the invariants that
/// every run checks, never by a test written for that mutant, and with a seed that passes without
/// it.
final class Zoo {
  /// The system property whose regular expression selects mutants by part of their name or path.
  static final String PROPERTY = "dcore.mutants";

  /// The number of fallback seeds. Any change in scheduling can make a recorded seed miss its
  /// mutant, and the rarest mutants are detected by about one seed in 150.
  private static final int MORE_SEEDS = 1_000;

  /// Shared, so that its classes are loaded and compiled once.
  private static final MutantLoader UNCHANGED = new MutantLoader(Map.of());

  /// How a mutant was killed.
  ///
  /// @param seed the seed that detected it
  /// @param seeds the number of seeds tried
  /// @param violation the first violation reported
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

  /// Returns the mutants that [#PROPERTY] selects. If it is unset, `soak` runs all mutants and
  /// `check` runs the [FixedMutants].
  static List<Mutant> tried(List<Mutant> mutants) {
    return mutants.stream().filter(Zoo::isTried).toList();
  }

  /// Whether [#tried] includes this mutant.
  static boolean isTried(Mutant mutant) {
    String regex = System.getProperty(PROPERTY);
    if (regex == null) {
      return Soak.ON || FixedMutants.contains(mutant);
    }
    Predicate<String> matches = Pattern.compile(regex).asPredicate();
    return matches.test(mutant.name()) || matches.test(mutant.source());
  }

  /// Runs seeds until the mutant is killed. A mutant in [FixedMutants] must be killed by the
  /// checker that its row names.
  ///
  /// @param scenario the run to reload with the mutated class
  /// @throws AssertionError if the mutant survives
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

  /// Returns null if the mutant survives all these seeds.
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
      long seed = seeds.get(i);
      List<String> all = run.apply(seed);
      assertFalse(all.toString().contains("OutOfMemoryError"), () -> "seed " + seed + ": " + all);
      List<String> violations = all.stream().filter(kills).toList();
      if (!violations.isEmpty()) {
        // `check` trusts a recorded seed, because a control run would double its time.
        if (Soak.ON || seed != mutant.seed()) {
          assertEquals(
              List.of(),
              load(UNCHANGED, scenario).apply(seed),
              "seed " + seed + " also fails without " + mutant.name());
        }
        return new Killed(mutant, seed, i + 1, violations.getFirst());
      }
    }
    return null;
  }

  /// Checks that unmutated code passes these mutants' seeds, which shows that the kills are caused
  /// by the mutations and not by the class loader.
  static void passes(List<Mutant> mutants, Class<? extends LongFunction<List<String>>> scenario) {
    LongFunction<List<String>> run = load(UNCHANGED, scenario);

    assertNotSame(scenario, run.getClass());
    for (long seed : mutants.stream().map(Mutant::seed).distinct().toList()) {
      assertEquals(List.of(), run.apply(seed), "seed " + seed);
    }
  }

  /// @param replaced classes to use instead of those on the class path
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
