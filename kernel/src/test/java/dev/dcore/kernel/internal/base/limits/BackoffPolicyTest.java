package dev.dcore.kernel.internal.base.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackoffPolicyTest {
  private final BackoffPolicy policy = new BackoffPolicy(100, 500);

  @Test
  void theCeilingDoublesUpToTheMaximum() {
    assertEquals(
        List.of(100L, 200L, 400L, 500L, 500L, 500L),
        Stream.of(0, 1, 2, 3, 64, Integer.MAX_VALUE)
            .map(retries -> policy.pauseNanos(retries, Math::max))
            .toList());
  }

  @Test
  void seedsSpreadThePausesOverTheUpperHalfOfTheCeiling() {
    LongSummaryStatistics pauses =
        LongStream.range(0, 1_000).map(seed -> policy.pauseNanos(0, seed)).summaryStatistics();
    assertEquals(List.of(50L, 100L), List.of(pauses.getMin(), pauses.getMax()));
  }
}
