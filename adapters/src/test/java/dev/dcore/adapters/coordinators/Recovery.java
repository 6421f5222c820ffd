package dev.dcore.adapters.coordinators;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvOp;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;

/// Waits for recovery from a fault, while servers elect a leader and clients reconnect.
public final class Recovery {

  private static final Duration PAUSE = Duration.ofMillis(100);

  private Recovery() {}

  /// Polls `look` until its result satisfies `wanted`.
  public static <T> T await(String what, Callable<T> look, Predicate<T> wanted) throws Exception {
    long began = System.nanoTime();
    for (long pauseMillis = 1; ; pauseMillis = Math.min(2 * pauseMillis, PAUSE.toMillis())) {
      T seen = look.call();
      if (wanted.test(seen)) {
        return seen;
      }
      assertTrue(System.nanoTime() - began < PATIENCE.toNanos(), () -> what + "; seen: " + seen);
      Thread.sleep(pauseMillis);
    }
  }

  /// Retries a write until the store accepts it. The write may be executed more than once.
  public static KvAnswer awaitWrite(KvStore store, KvOp.Put put) throws Exception {
    long began = System.nanoTime();
    while (true) {
      try {
        return store.execute(put).get();
      } catch (ExecutionException e) {
        boolean late = System.nanoTime() - began > PATIENCE.toNanos();
        if (late || !(e.getCause() instanceof KvStoreFailed)) {
          throw e;
        }
      }
      Thread.sleep(PAUSE);
    }
  }
}
