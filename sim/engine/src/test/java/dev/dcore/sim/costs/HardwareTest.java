package dev.dcore.sim.costs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.costs.Usage.Resource;
import java.time.Duration;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HardwareTest {
  private static final long MILLI = 1_000_000;
  private static final Costs LINKS = Costs.free(Regions.parse(",a,b\na,,20\nb"));

  private long nowNanos;

  private Hardware hardware(Costs costs) {
    return new Hardware(costs, () -> nowNanos, 1);
  }

  @Test
  void aMessageWaitsForTheProcessorThenForTheWireThenForTheLink() {
    // 1,000 bytes take 1 + 1 ms of processor time and 8 ms on the wire.
    Hardware hardware =
        hardware(LINKS.withMessage(Duration.ofMillis(1)).withByteNanos(1_000).withBandwidth(1e6));

    assertEquals((2 + 8 + 10) * MILLI, hardware.send(0, 1, 1_000));
    assertEquals((2 + 8 + 8 + 10) * MILLI, hardware.send(0, 1, 1_000));
    assertEquals(4 * MILLI, hardware.backlogNanos(0));
    assertEquals((2 + 8 + 10) * MILLI, hardware.send(1, 0, 1_000));
    assertEquals(3, hardware.messages());
    assertEquals(3_000, hardware.bytes());
  }

  @Test
  void usageCountsOnlyTheWorkDoneSinceTheReset() {
    Hardware hardware = hardware(LINKS.withBandwidth(1e6));
    assertEquals(Optional.empty(), hardware.busiest());
    long _ = hardware.send(1, 0, 5_000);

    nowNanos = 10 * MILLI;
    hardware.resetUsage();
    nowNanos = 20 * MILLI;
    assertEquals(Optional.of(new Usage(1, Resource.NETWORK, 1)), hardware.busiest());
    nowNanos = 70 * MILLI;
    assertEquals(Optional.of(new Usage(1, Resource.NETWORK, 0.5)), hardware.busiest());
  }

  @Test
  void syncsThatWaitShareTheNextOne() {
    Hardware hardware = hardware(LINKS.withSync(Duration.ofMillis(4)));
    assertEquals(4 * MILLI, hardware.diskEndNanos(0, 0, true));

    for (nowNanos = MILLI; nowNanos < 4 * MILLI; nowNanos += MILLI) {
      assertEquals(8 * MILLI, hardware.diskEndNanos(0, nowNanos, true));
      assertEquals(nowNanos, hardware.diskEndNanos(0, nowNanos, false));
    }
    assertEquals(2, hardware.syncs());
  }

  @Test
  void aFullInterfaceDropsDatagramsUntilItsProcessRestarts() {
    Hardware hardware = hardware(LINKS.withBandwidth(1e6));
    long _ = hardware.send(0, 1, 1_400_000);
    assertFalse(hardware.congested(0));
    long _ = hardware.send(0, 1, 200_000);
    assertTrue(hardware.congested(0));

    hardware.onStarted(0);
    assertFalse(hardware.congested(0));
  }

  @Test
  void jitterKeepsTheMeanAndTheShortestRoundTrip() {
    Hardware hardware = hardware(Costs.free(LINKS.regions().withJitter(Duration.ofMillis(4))));
    var oneWay = new LongSummaryStatistics();
    for (; oneWay.getCount() < 10_000; nowNanos += 10 * MILLI) {
      oneWay.accept(hardware.latencyNanos(0, 1));
    }

    assertEquals(10 * MILLI, oneWay.getAverage(), 0.1 * MILLI);
    assertEquals(8 * MILLI, (double) oneWay.getMin(), 0.01 * MILLI);
    assertTrue(oneWay.getMax() > 20 * MILLI);
  }
}
