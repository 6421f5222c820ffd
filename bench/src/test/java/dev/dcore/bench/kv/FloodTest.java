package dev.dcore.bench.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class FloodTest {
  private static final Duration STALL = Duration.ofMillis(300);

  /// Blocks its first caller, and refuses every write.
  private static final class StallingClient implements KvClient {
    private boolean stalled;

    @Override
    public CompletableFuture<?> put(String key, byte[] value) {
      for (long end = System.nanoTime() + STALL.toNanos(); !stalled; ) {
        LockSupport.parkNanos(end - System.nanoTime());
        stalled = System.nanoTime() - end >= 0;
      }
      return CompletableFuture.failedFuture(new IllegalStateException("refused"));
    }

    @Override
    public CompletableFuture<byte[]> get(String key) {
      throw new UnsupportedOperationException("a flood only writes");
    }

    @Override
    public void close() {}
  }

  @Test
  void aGeneratorThatFallsBehindReportsItsLag() throws InterruptedException {
    Flood.Result result =
        Flood.Result.parse(Flood.run(new StallingClient(), new KvRecords(), 100, 1).line());

    assertTrue(result.lagSeconds() >= STALL.toMillis() / 1e3, result.line());
    assertEquals(0, result.perSecond());
    assertEquals(Double.POSITIVE_INFINITY, result.recoverySeconds());
  }
}
