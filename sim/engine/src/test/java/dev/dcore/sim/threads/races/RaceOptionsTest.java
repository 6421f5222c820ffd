package dev.dcore.sim.threads.races;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.base.UnsupportedJvm;
import dev.dcore.sim.campaign.runner.ReplayCommand;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RaceOptionsTest {
  private final Properties properties = new Properties();

  private RaceOptions with(String name, String value) {
    properties.setProperty(name, value);
    return RaceOptions.read(properties);
  }

  @Test
  void theModeMayBeInUpperCase() {
    assertEquals("off", with("dcore.races", "OFF").mode());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "null", "${races}"})
  void aPropertyThatABuildOnlyForwardsIsUnset(String value) {
    assertEquals("warn", with("dcore.races", value).mode());
  }

  @ParameterizedTest
  @CsvSource({
    "dcore.races, true",
    "dcore.races.packages, com.example.*",
    "dcore.races.packages, com.example org.example",
    "dcore.races.accept, Stats#hits"
  })
  void aValueThatWouldHaveNoEffectIsRefused(String name, String value) {
    String why = assertThrows(UnsupportedJvm.class, () -> with(name, value)).getMessage();
    assertTrue(why.startsWith(name + " must be ") && why.contains(value), why);
  }

  @Test
  void aKotlinMethodCanBeAccepted() {
    assertEquals(
        List.of("Stats.hits", "StatsTest.counts all hits"),
        with("dcore.races.accept", "Stats.hits, StatsTest.counts all hits").accepted());
  }

  @Test
  void aReplayChecksTheSamePackages() {
    properties.setProperty("dcore.races.packages", "com.example");
    String command = new ReplayCommand(properties).of("StatsTest", "counts");
    assertTrue(command.endsWith(" -Ddcore.races.packages=com.example"), command);
  }
}
