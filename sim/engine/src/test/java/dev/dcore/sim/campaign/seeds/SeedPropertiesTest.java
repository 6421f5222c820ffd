package dev.dcore.sim.campaign.seeds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SeedPropertiesTest {
  private static SeedProperties of(String... settings) {
    Properties properties = new Properties();
    for (String each : settings) {
      String[] parts = each.split("=", 2);
      properties.setProperty(parts[0], parts[1]);
    }
    return new SeedProperties(properties);
  }

  @Test
  void anyTextSelectsFreshSeeds() {
    List<Long> fresh =
        Stream.of("20270102.1", "20270102.2", "9f3c1ab", "nächtlich 7", "08", "7")
            .map(text -> of("dcore.seeds.fresh=" + text).seeds(1, 2).getLast())
            .toList();

    assertEquals(6, fresh.stream().filter(seed -> seed > 2).distinct().count());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "dcore.seed=7x",
        "dcore.seeds.times=1.5",
        "dcore.seeds.times=-1",
        "dcore.seeds.times=999999999",
        "dcore.seeds.for=soon",
        "dcore.seeds.for=0"
      })
  void aMistypedValueIsAnError(String setting) {
    var error =
        assertThrows(IllegalArgumentException.class, () -> of(setting).seedsForBudget(1, 10));

    assertTrue(error.getMessage().startsWith(setting.replaceFirst("=.*", " must be ")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "null", "${seed}"})
  void aPropertyThatTheBuildForwardsUnsetIsIgnored(String value) {
    assertEquals(
        List.of(1L, 2L), of("dcore.seed=" + value, "dcore.seeds.fresh=" + value).seeds(1, 2));
  }

  @ParameterizedTest
  @CsvSource({
    "dcore.sed, dcore.seed",
    "dcore.race, dcore.races",
    "dcore.races.package, dcore.races.packages",
    "dcore.Seed, dcore.seed",
    "dcore.seed.times, dcore.seeds.times",
    "dcore.seeds.frehs, dcore.seeds.fresh",
    "dcore.seeds.shards, dcore.seeds.shard"
  })
  void aMisspeltNameGetsASuggestion(String typed, String meant) {
    assertEquals(
        Optional.of("there is no property " + typed + ": did you mean " + meant + "?"),
        errorOf(typed + "=1"));
  }

  private static Optional<String> errorOf(String setting) {
    try {
      of(setting).check();
      return Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.of(e.getMessage());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "dcore.seeds.count=5, 1",
    "dcore.races.ignore=Stats.hits, 1",
    "dcore.seeds=500, 1",
    "dcore.seeds=host:7000, 0",
    "dcore.seeds[0]=host, 0",
    "core.seed=1, 0",
    "dcore.name=a, 0"
  })
  void onlyANameLikeOursIsAnError(String setting, int errors) {
    assertEquals(errors, errorOf(setting).stream().count());
  }

  @Test
  void aTimeBudgetIsFilledWithFreshSeedsOfTheShard() {
    List<Long> seeds =
        of("dcore.seeds.for=1m", "dcore.seeds.fresh=a", "dcore.seeds.shard=1/2")
            .seedsForBudget(1, 8);

    assertEquals(List.of(1L, 3L), seeds.subList(0, 2));
    assertTrue(seeds.get(2) > 8 && seeds.get(2) % 2 == 1);
    assertEquals(SeedList.SIZE_MAX, seeds.size());
    assertEquals(16, of("dcore.seeds.for=1m", "dcore.seeds.times=2").seedsForBudget(1, 8).size());
  }
}
