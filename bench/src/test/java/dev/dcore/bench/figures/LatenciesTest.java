package dev.dcore.bench.figures;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the latency histogram.
@Tag("static")
class LatenciesTest {
  @Test
  void aBucketIsAtMostASixtyFourthWide() {
    for (long nanos = 0; nanos < 1L << 40; nanos += 1 + nanos / 7) {
      int bucket = Latencies.bucket(nanos);
      long end = Latencies.end(bucket);
      assertTrue(end >= nanos && end - nanos <= nanos / 64, nanos + " ends at " + end);
      assertEquals(bucket, Latencies.bucket(end));
      assertEquals(bucket + 1, Latencies.bucket(end + 1));
    }
  }

  @Test
  void quantilesUseTheNearestRank() {
    Latencies histogram = new Latencies();
    assertEquals(0, histogram.quantile(0.5));
    for (int nanos = 1; nanos <= 50; nanos++) {
      histogram.add(nanos);
    }
    assertEquals(25, histogram.quantile(0.5));
    assertEquals(50, histogram.quantile(0.99));
  }
}
