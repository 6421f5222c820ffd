package dev.dcore.bench.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.figures.Statistic;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests results that are reported together with their baselines.
@Tag("static")
class ComparedTest {
  private static final Samples THOUSAND =
      new Samples(IntStream.rangeClosed(1, 1_000).mapToObj(i -> (double) i).toList());

  @Test
  void quantilesUseTheNearestRank() {
    assertEquals(500.5, Statistic.MEAN.of(THOUSAND));
    assertEquals(500.5, Statistic.MEDIAN.of(THOUSAND));
    assertEquals(990, Statistic.P99.of(THOUSAND));
    assertEquals(999, Statistic.P999.of(THOUSAND));
    assertEquals(1_000, Statistic.MAX.of(THOUSAND));
  }

  @Test
  void aQuantileNeedsSamplesBeyondIt() {
    assertEquals(100, Statistic.P99.samplesMin());
    assertEquals(1_000, Statistic.P999.samplesMin());
  }

  @Test
  void theTargetIsForTheStatisticAndTheRatioIsToSwim() {
    Figure figure = Figure.atMost("all know", "s", 995);
    Row row = Compared.row(figure, THOUSAND, Statistic.P99, 4, 1_980.0, 2_000.0, null);
    assertTrue(row.met());
    assertEquals(0.5, row.fields().get("ratio"));
    assertEquals("p99", row.fields().get("statistic"));
    assertEquals(
        """
        FIGURE    OF   RUNS  SEEDS  OURS  SWIM  ÷    MEMBERLIST  THEORY  UNIT  TARGET  MET
        all know  p99  1000  4      990   1980  0.5  2000        -       s     ≤ 995   yes
        all know: from 1 to 1000
        """,
        Membership.TABLE.text(List.of(row)));
  }

  @Test
  void theoryAgreesWithItsPapers() {
    assertEquals(1.582, Theory.swimPeriodsToDetect(), 0.001);
    // Pittel: log2 n + ln n.
    assertEquals(16.87, Theory.gossipRounds(1_000, 1, 0), 0.01);
    assertEquals(0, Theory.swimFalseSuspicion(1, 3));
  }
}
