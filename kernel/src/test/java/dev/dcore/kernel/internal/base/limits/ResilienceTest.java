package dev.dcore.kernel.internal.base.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ResilienceTest {
  @Test
  void aBreakerOpensAfterFailuresAndLetsOneRequestTry() {
    CircuitBreaker breaker = new CircuitBreaker(2, 100);
    breaker.failed(0);
    breaker.succeeded();
    breaker.failed(1);
    assertTrue(breaker.allows(1));
    breaker.failed(2);
    assertFalse(breaker.allows(101));
    assertTrue(breaker.allows(102));
    assertFalse(breaker.allows(103));
    breaker.failed(104);
    assertFalse(breaker.allows(203));
    assertTrue(breaker.allows(204));
    breaker.succeeded();
    assertTrue(breaker.allows(205));
    breaker.accused(206);
    assertFalse(breaker.allows(207));
  }

  @Test
  void aBucketFillsAtItsRateUpToItsSize() {
    TokenBucket bucket = new TokenBucket(10, 5, 0);
    assertEquals(5, taken(bucket, 0));
    assertEquals(0, taken(bucket, 99_000_000));
    assertEquals(2, taken(bucket, 200_000_000));
    assertEquals(5, taken(bucket, 10_000_000_000L));
    bucket.add(1.5);
    assertEquals(1, taken(bucket, 10_000_000_000L));
  }

  private static int taken(TokenBucket bucket, long nowNanos) {
    int taken = 0;
    while (bucket.take(nowNanos)) {
      taken++;
    }
    return taken;
  }
}
