package dev.dcore.sim.races;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Soak;
import dev.dcore.samples.races.Chain;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.loading.ClassPath;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.service.Trial;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Compares the race detector with programs whose verdict is known by construction: a random
/// [Chain] has no race, and has one as soon as a link is removed.
@Tag("soak")
class GeneratedRacesTest {
  private static final int CHAINS_PER_LINK = Soak.size("dcore.race.chains", 2, 40);
  private static final int OTHER_LINKS_MAX = 3;

  static List<String> links() {
    return new Chain().get();
  }

  @ParameterizedTest
  @MethodSource("links")
  void aChainRacesExactlyIfALinkIsMissing(String link) {
    SplittableRandom random = new SplittableRandom(Soak.FRESH_SEED + link.hashCode());
    for (int i = 0; i < CHAINS_PER_LINK; i++) {
      List<String> chain = new ArrayList<>();
      for (int others = random.nextInt(OTHER_LINKS_MAX + 1); others > 0; others--) {
        chain.add(links().get(random.nextInt(links().size())));
      }
      int index = random.nextInt(chain.size() + 1);
      chain.add(index, link);
      long seed = random.nextLong(1, 1_000);
      String example = chain + " in seed " + seed;

      assertEquals("", verdict(seed, chain, -1), example);
      String broken = verdict(seed, chain, index);
      assertTrue(broken.matches("data race on .*Sample.Tally.*"), example + ": " + broken);
    }
  }

  @SuppressWarnings("unchecked") // The run has its own copy of the class.
  private static String verdict(long seed, List<String> chain, int missing) {
    Simulated.Program main =
        () -> {
          Simulated.failOnRaces();
          Class<?> type =
              ClassPath.of(Chain.class)
                  .forMain(Chain.class, Preemption.SYNCHRONIZATION)
                  .loadClass(Chain.class.getName());
          ((BiConsumer<List<String>, Integer>) type.getConstructor().newInstance())
              .accept(chain, missing);
        };
    return Simulated.attempt(new Trial(seed, 0, FaultChoice.DRAWN, _ -> {}), main).why();
  }
}
