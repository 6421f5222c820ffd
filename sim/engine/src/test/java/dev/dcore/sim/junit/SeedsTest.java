package dev.dcore.sim.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import dev.dcore.sim.campaign.seeds.SeedProperties;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.ParallelSeeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// Tests the `@Seeds` extension by running it on a fixture class.
// Isolated because it sets system properties that all other property tests read.
@Isolated
final class SeedsTest {
  private static final String SHARD = "dcore.seeds.shard";
  private static final List<String> OPTIONS =
      List.of(Seeds.SEED_PROPERTY, Seeds.TIMES_PROPERTY, SeedProperties.FRESH, SHARD);
  private static final Set<Long> RUN = new ConcurrentSkipListSet<>();
  private static final Map<Long, Long> DRAWN = new ConcurrentSkipListMap<>();

  private static final List<String> NAMES = new ArrayList<>();
  private static boolean within;

  private final Map<String, String> options = new TreeMap<>();

  /// A fixture that is enabled only while the tests below run it.
  @EnabledIf("dev.dcore.sim.junit.SeedsTest#within")
  static final class Properties {
    /// Its parameter is for JUnit to resolve.
    @BeforeEach
    void begin(TestInfo test) {
      assertEquals(Set.of("dcore-seeds"), test.getTags());
    }

    @Seeds(20)
    void holds(long seed) {
      assertTrue(RUN.add(seed));
    }

    @Seeds(value = 3, first = 100)
    void startsLater(long seed) {
      RUN.add(seed);
    }

    @Seeds(20)
    void failsForTwo(long seed) {
      assertTrue(seed != 7 && seed != 11, "not this one");
    }

    @Seeds(4)
    void failsInColour(long seed) {
      fail("order " + seed + "\033[2J\nexcerpt");
    }

    @Seeds(value = 20, replay = "./dcore sim thing --seed")
    void hasItsOwnReplay(long seed) {
      assertTrue(seed != 7);
    }

    @Seeds(20)
    void draws(Run run) {
      DRAWN.put(run.seed(), run.choices().choice("bits").bits());
    }

    @Seeds(3)
    void assumes(long seed) {
      Simulated.run(seed, () -> assumeTrue(seed != 2, "too small"));
      RUN.add(seed);
    }

    @Seeds(1)
    void takesNoSeed() {}
  }

  static boolean within() {
    return within;
  }

  @BeforeEach
  void enter() {
    within = true;
    for (String option : OPTIONS) {
      options.put(option, System.clearProperty(option));
    }
  }

  @AfterEach
  void exit() {
    within = false;
    OPTIONS.forEach(System::clearProperty);
    options.values().removeIf(Objects::isNull);
    options.forEach(System::setProperty);
  }

  @BeforeEach
  void forget() {
    NAMES.clear();
    RUN.clear();
    DRAWN.clear();
  }

  @Test
  void everySeedRunsOnce() {
    assertEquals(List.of(), run("holds", long.class));
    assertEquals(LongStream.rangeClosed(1, 20).boxed().toList(), List.copyOf(RUN));
    assertEquals(List.of("seeds 1 to 20"), NAMES);
  }

  @Test
  void seedsStartAtTheConfiguredFirstSeed() {
    run("startsLater", long.class);

    assertEquals(List.of(100L, 101L, 102L), List.copyOf(RUN));
  }

  @Test
  void failureNamesAllSeedsAndHowToRunEachAgain() {
    String message = run("failsForTwo", long.class).getFirst();

    assertTrue(message.contains("seeds 1 to 20: 2 of 20 runs fail"), message);
    assertTrue(message.contains("also with the seed 11"), message);
    assertTrue(message.contains("not this one"), message);
    assertTrue(message.contains("Properties.failsForTwo(SeedsTest.java:"), message);
    assertFalse(message.contains("at dev.dcore.sim.campaign"), message);
    assertTrue(
        message.contains(
            "again: ./dcore test '-Dtest=SeedsTest$Properties#failsForTwo' -Ddcore.seed=7 -Ddcore.seeds.origin="),
        message);
  }

  @Test
  void failedAssumptionSkipsItsSeed() {
    assertEquals(List.of(), run("assumes", long.class));
    assertEquals(List.of(1L, 3L), List.copyOf(RUN));

    System.setProperty(Seeds.SEED_PROPERTY, "2");
    assertEquals(List.of("Assumption failed: too small"), run("assumes", long.class));
  }

  @Test
  void reportHasOneExcerptForAReasonAndNoControlCharacters() {
    String printed = run("failsInColour", long.class).getFirst();

    assertEquals(1, printed.lines().map(String::strip).filter("excerpt"::equals).count());
    assertEquals(-1, printed.indexOf('\033'));
  }

  @Test
  void propertyMayNameAShorterReplay() {
    String message = run("hasItsOwnReplay", long.class).getFirst();

    assertTrue(message.contains("again: ./dcore sim thing --seed 7"), message);
  }

  @Test
  void drawsDependOnNothingButTheSeed() {
    run("draws", Run.class);
    Map<Long, Long> first = new TreeMap<>(DRAWN);
    DRAWN.clear();
    run("draws", Run.class);

    assertEquals(first, DRAWN);
    assertEquals(20, first.values().stream().distinct().count());
  }

  @Test
  void oneSeedCanBeChosen() {
    System.setProperty(Seeds.SEED_PROPERTY, "5");
    System.setProperty(SeedProperties.FRESH, "1");

    run("holds", long.class);

    assertEquals(List.of(5L), List.copyOf(RUN));
    assertEquals(List.of("seed 5"), NAMES);
  }

  @Test
  void anInvalidNumberIsAnError() {
    System.setProperty(Seeds.SEED_PROPERTY, "random");

    assertEquals(
        List.of("dcore.seed must be a whole number, not \"random\""), run("holds", long.class));
    assertEquals(Set.of(), RUN);
  }

  @Test
  void halfOfTheSeedsCanBeFresh() {
    System.setProperty(Seeds.TIMES_PROPERTY, "3");
    System.setProperty(SeedProperties.FRESH, "1");

    run("startsLater", long.class);

    List<Long> seeds = List.copyOf(RUN);
    long fresh = seeds.get(5);
    assertEquals(ParallelSeeds.range(100, 5), seeds.subList(0, 5));
    assertEquals(ParallelSeeds.range(fresh, 4), seeds.subList(5, seeds.size()));
    assertEquals(List.of("seeds 100 to 104 and " + fresh + " to " + (fresh + 3)), NAMES);
  }

  @Test
  void shardsDivideFixedAndFreshSeeds() {
    System.setProperty(SeedProperties.FRESH, "1");
    List<Long> all = ParallelSeeds.chosen(1, 20);
    List<Long> ran = new ArrayList<>();
    for (String shard : List.of("1/3", "2/3", "3/3")) {
      System.setProperty(SHARD, shard);
      RUN.clear();
      assertEquals(List.of(), run("holds", long.class));
      ran.addAll(RUN);
    }

    assertEquals(all, ran.stream().sorted().toList());
  }

  @Test
  void aTestWithoutASeedInTheShardIsSkipped() {
    System.setProperty(SHARD, "5/10");

    assertEquals(List.of(), run("startsLater", long.class));
    assertEquals(List.of(), NAMES);
  }

  @Test
  void freshSeedsDependOnlyOnTheirProperty() {
    List<Long> first = freshSeeds(1);

    assertEquals(first, freshSeeds(1));
    assertTrue(Collections.disjoint(first, freshSeeds(2)));
    assertTrue(Collections.disjoint(first, freshSeeds(Long.MAX_VALUE)));
  }

  private static List<Long> freshSeeds(long value) {
    System.setProperty(SeedProperties.FRESH, String.valueOf(value));
    return ParallelSeeds.chosen(1, 200).subList(100, 200);
  }

  @Test
  void methodWithoutASeedParameterIsRejected() {
    String message = run("takesNoSeed").getFirst();

    assertEquals("@Seeds on takesNoSeed needs one parameter, a long or a Run", message);
  }

  /// @return the failure messages
  private static List<String> run(String method, Class<?>... parameters) {
    List<String> failures = new ArrayList<>();
    LauncherDiscoveryRequest request =
        LauncherDiscoveryRequestBuilder.request()
            .selectors(selectMethod(Properties.class, method, parameters))
            .build();
    LauncherFactory.create()
        .execute(
            request,
            new TestExecutionListener() {
              @Override
              public void executionFinished(TestIdentifier test, TestExecutionResult result) {
                if (test.isTest()) {
                  NAMES.add(test.getDisplayName());
                }
                result.getThrowable().map(Throwable::getMessage).ifPresent(failures::add);
              }
            });
    return failures;
  }
}
