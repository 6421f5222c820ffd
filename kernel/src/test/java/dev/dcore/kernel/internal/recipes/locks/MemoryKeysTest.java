package dev.dcore.kernel.internal.recipes.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.StoreLimits;
import org.junit.jupiter.api.Test;

/// Checks lease expiry times to the nanosecond.
final class MemoryKeysTest {
  private static final byte[] KEY = {1};
  private static final long START_NANOS = 7;
  private static final long TTL_NANOS = 2_000_000_000L;

  private final MemoryKeys keys = new MemoryKeys(StoreLimits.DEFAULT, 0);

  @Test
  void aKeyIsThereForExactlyTheTimeOfItsLease() {
    long _ = putWithLease();

    assertExpiresAt(START_NANOS + TTL_NANOS);
  }

  @Test
  void eachKeepAliveGivesALeaseItsFullTimeAgain() {
    long lease = putWithLease();
    long now = START_NANOS;
    for (int i = 0; i < 10; i++) {
      now += TTL_NANOS - 1;
      assertTrue(isThereAt(now));
      assertInstanceOf(KvAnswer.Granted.class, keys.keepAlive(now, lease));
    }

    assertExpiresAt(now + TTL_NANOS);
  }

  @Test
  void aKeyThatIsPutForATimeIsThereForExactlyThatTime() {
    var _ = keys.execute(START_NANOS, new KvMutation.PutForTime(KEY, KEY, TTL_NANOS));

    assertExpiresAt(START_NANOS + TTL_NANOS);
  }

  private long putWithLease() {
    KvAnswer granted = keys.execute(START_NANOS, new KvMutation.GrantLease(0, TTL_NANOS));
    long lease = assertInstanceOf(KvAnswer.Granted.class, granted).lease();
    var _ = keys.execute(START_NANOS, new KvOp.Put(KEY, KEY, lease));
    return lease;
  }

  private void assertExpiresAt(long nanos) {
    assertTrue(isThereAt(nanos - 1));
    assertEquals(nanos, keys.deadlineNanos());
    assertFalse(isThereAt(nanos));
  }

  private boolean isThereAt(long nanos) {
    keys.endLeases(nanos);
    return !((KvAnswer.Found) keys.ask(new KvQuery.Get(KEY, 0))).items().isEmpty();
  }
}
