package dev.dcore.io.internal.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.platform.ClientMemory.Claim;
import dev.dcore.io.internal.platform.ClientMemory.Use;
import dev.dcore.kernel.internal.base.limits.MemoryBudget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

final class ClientMemoryTest {
  private static final long MIB = 1 << 20;
  private static final MemoryBudget BUDGET = new MemoryBudget(160 * MIB);

  private final ClientMemory memory = new ClientMemory(BUDGET);
  private final ClientMemory.StateGauge state = memory.stateGauge();
  private final List<Integer> evicted = new ArrayList<>();

  /// Claims one MiB at a time until a claim is refused, and returns the number granted.
  private int fill(Use use) {
    for (int count = 0; ; count++) {
      int number = count;
      if (!memory.claim(use, () -> evicted.add(number)).tryAdd(MIB)) {
        return count;
      }
    }
  }

  private long heldBytes() {
    return Arrays.stream(Use.values()).mapToLong(memory::heldBytes).sum();
  }

  @Test
  void allUsesTogetherGetTheirShareAndWhatTheStateLeaves() {
    state.set(BUDGET.stateBytes() - 10 * MIB);
    for (Use use : Use.values()) {
      assertTrue(fill(use) > 0, use + " is starved");
    }
    assertEquals(BUDGET.clientBytes() + 10 * MIB, heldBytes());
  }

  @Test
  void aGrowingStateEvictsTheNewestWatches() {
    int watches = fill(Use.WATCHES);
    int sessions = fill(Use.SESSIONS);

    state.set(2 * MIB);

    assertEquals(List.of(watches - 1, watches - 2), evicted);
    assertEquals(sessions * MIB, memory.heldBytes(Use.SESSIONS));
  }

  @Test
  void theGuaranteedPartIsNeverEvicted() {
    var _ = fill(Use.WATCHES);
    state.set(Long.MAX_VALUE);
    assertEquals(5 * MIB, memory.heldBytes(Use.WATCHES));
  }

  @Test
  void aNodeThatHasStoppedHoldsNoState() {
    long before = memory.bytesMax(Use.WATCHES);
    state.set(10 * MIB);
    state.close();
    state.set(20 * MIB);
    assertEquals(before, memory.bytesMax(Use.WATCHES));
  }

  @Test
  void anEvictedClaimReleasesNothingTwice() {
    Claim watch = memory.claim(Use.WATCHES, () -> {});
    assertTrue(watch.tryAdd(20 * MIB));
    state.set(Long.MAX_VALUE);

    watch.add(-20 * MIB);
    watch.close();

    assertFalse(watch.tryAdd(1));
    assertEquals(0, heldBytes());
  }

  @Test
  void aMessageOfAnySizeGetsItsTurn() throws Exception {
    state.set(Long.MAX_VALUE);
    Claim requests = memory.claim(Use.REQUESTS);
    assertTrue(requests.tryAdd(MIB));
    assertFalse(requests.tryAdd(8 * MIB));

    FutureTask<Boolean> large =
        new FutureTask<>(() -> requests.tryAdd(8 * MIB, Duration.ofDays(1)));
    Thread.startVirtualThread(large);
    requests.add(-MIB);

    assertTrue(large.get());
  }
}
