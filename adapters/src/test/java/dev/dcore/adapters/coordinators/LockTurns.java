package dev.dcore.adapters.coordinators;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Lets clients in one JVM take turns with a lock, and records when each believed it held the lock.
final class LockTurns {
  private static final Duration ACQUIRE_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration HOLD = Duration.ofMillis(20);

  /// The grant was held at both instants, and therefore throughout the interval.
  private record Turn(long token, long fromNanos, long untilNanos) {}

  private final Queue<Turn> turns = new ConcurrentLinkedQueue<>();

  int taken() {
    return turns.size();
  }

  void take(LinearizableStore program) throws InterruptedException {
    try (Grant grant = program.lock("turns").acquire(ACQUIRE_TIMEOUT)) {
      long from = System.nanoTime();
      if (grant.held()) {
        Thread.sleep(HOLD);
        long until = System.nanoTime();
        turns.add(new Turn(grant.fencingToken(), from, grant.held() ? until : from));
      }
    } catch (KvStoreFailed _) {
      Thread.sleep(HOLD);
    }
  }

  void assertOneAfterAnother() {
    List<Turn> all = turns.stream().sorted(Comparator.comparingLong(Turn::fromNanos)).toList();
    for (int i = 1; i < all.size(); i++) {
      Turn before = all.get(i - 1);
      Turn turn = all.get(i);
      assertTrue(before.untilNanos < turn.fromNanos, () -> "both held: " + before + ", " + turn);
      assertTrue(
          before.token < turn.token, () -> "the token did not rise: " + before + ", " + turn);
    }
  }
}
