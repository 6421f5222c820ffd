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
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.spi.ToolProvider;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Compares the race detector with programs whose verdict is known by construction: a random
/// [Chain] has no race, and has one as soon as a link is removed. A [Publication] knows what the
/// memory model says about it.
@Tag("soak")
class GeneratedRacesTest {
  private static final int CHAINS_PER_LINK = Soak.size("dcore.race.chains", 2, 40);
  private static final int OTHER_LINKS_MAX = 3;

  private static final int PUBLICATIONS = Soak.size("dcore.race.publications", 60, 2_000);

  @Test
  void everyWayToReachAVariableOrdersAsTheMemoryModelSays(@TempDir Path directory)
      throws Exception {
    SplittableRandom random = new SplittableRandom(Soak.FRESH_SEED);
    List<Publication> programs =
        IntStream.range(0, PUBLICATIONS).mapToObj(i -> Publication.draw("P" + i, random)).toList();
    List<String> javac = new ArrayList<>(List.of("-proc:none", "-d", directory.toString()));
    javac.add(Files.writeString(directory.resolve("Base.java"), Publication.BASE).toString());
    for (Publication each : programs) {
      Path file = directory.resolve(each.name() + ".java");
      javac.add(Files.writeString(file, Publication.PRELUDE + each.source()).toString());
    }
    var said = new StringWriter();
    var out = new PrintWriter(said);
    ToolProvider compiler = ToolProvider.findFirst("javac").orElseThrow();
    assertEquals(0, compiler.run(out, out, javac.toArray(String[]::new)), said::toString);

    ClassPath path = ClassPath.of(List.of(directory));
    List<String> wrong = new ArrayList<>();
    for (Publication each : programs) {
      long seed = random.nextLong(1, 1_000);
      String why = verdict(seed, path, each.name(), it -> ((Callable<?>) it).call());
      if (!why.matches(each.race().isEmpty() ? "" : "data race on " + each.race() + "; see .*")) {
        wrong.add(
            "%nseed %d: \"%s\" for \"%s\" in%n%s".formatted(seed, why, each.race(), each.source()));
      }
    }
    assertEquals(List.of(), wrong);
  }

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
    return verdict(
        seed,
        ClassPath.of(Chain.class),
        Chain.class.getName(),
        it -> ((BiConsumer<List<String>, Integer>) it).accept(chain, missing));
  }

  private interface Start {
    void with(Object program) throws Exception;
  }

  private static String verdict(long seed, ClassPath path, String name, Start start) {
    Simulated.Program main =
        () -> {
          Simulated.failOnRaces();
          Class<?> type = path.forMain(Chain.class, Preemption.SYNCHRONIZATION).loadClass(name);
          start.with(type.getConstructor().newInstance());
        };
    return Simulated.attempt(new Trial(seed, 0, FaultChoice.DRAWN, _ -> {}), main).why();
  }
}
