package dev.dcore.kernel.internal.recipes.locks;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Protocol;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.Guarantees;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Checks that clients hit by the same outage do not all retry at the same time.
final class RetryJitterTest {
  private static final int CLIENTS = 20;
  private static final KeyRange QUEUE = KeyRange.ofPrefix(Bytes.utf8("q/"));

  @Test
  void sessionsSpreadTheirRetries() {
    assertSpread(() -> new Session(Duration.ofSeconds(10).toNanos()));
  }

  @Test
  void claimsSpreadTheirRetries() {
    Claim.Place place =
        new Claim.Place(
            Bytes.utf8("q/1"),
            Bytes.utf8("guard"),
            new byte[0],
            QUEUE,
            1,
            new byte[0],
            null,
            7,
            true);
    assertSpread(() -> new Claim(place, 0, Guarantees.Watches.LATEST_CHANGE));
  }

  private static void assertSpread(Supplier<Protocol<HolderInput, HolderEffect>> clients) {
    List<Long> pauses =
        LongStream.range(0, CLIENTS).mapToObj(now -> pauseNanos(clients.get(), now)).toList();

    assertTrue(pauses.stream().distinct().count() > CLIENTS / 2, pauses.toString());
    assertTrue(pauses.stream().allMatch(pause -> pause > 0), pauses.toString());
  }

  private static long pauseNanos(Protocol<HolderInput, HolderEffect> client, long nowNanos) {
    List<HolderEffect> effects = new ArrayList<>();
    client.step(nowNanos, new HolderInput.Begin(), effects::add);
    client.step(nowNanos, new HolderInput.Failed(1, ErrorCode.UNAVAILABLE, "down"), effects::add);
    return ((HolderEffect.WakeAt) effects.getLast()).nanos() - nowNanos;
  }
}
