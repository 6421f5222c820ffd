package dev.dcore.cli.sim.options;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.experiment.Experiment;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ValuesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "3, 5 ,7,        | 3 5 7",
        "3..5            | 3 4 5",
        "100,200,500     | 100 200 500",
        "300..5k         | 300 500 1000 2000 5000",
        "10,000...50_000 | 10000 20000 50000",
        "0,0.5,1         | 0 0.5 1"
      })
  void listsAndRangesAreExpanded(String typed, String expanded) {
    assertEquals(expanded, String.join(" ", Values.list("load", typed)));
  }

  @Test
  void unitsAreRead() {
    assertEquals(0.95, Values.number("reads", "95 %"));
    assertEquals(Duration.ofNanos(2_500), Values.time("message", "2.5µs"));
    assertEquals(Duration.ofNanos(500_000), Values.time("sync", "0.5ms"));
    assertEquals(Duration.ZERO, Values.cost("sync", "0"));
    assertEquals(0.25, Values.costNanos("byte", "0.25ns"));
    assertEquals(1e8, Values.bitsPerSecond("bandwidth", "100 Mbit/s"));
  }

  @Test
  void aParameterTakesTheSameTimes() {
    Experiment experiment = new Experiment(3, Map.of("batch", "250us"));

    assertEquals(Duration.ofNanos(250_000), experiment.parameter("batch", Duration.ZERO));
  }
}
