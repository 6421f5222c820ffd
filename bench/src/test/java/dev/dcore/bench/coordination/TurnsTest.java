package dev.dcore.bench.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.bench.kv.KvMeasured;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that each workload does what it claims, and that a failed run produces no result.
@Tag("real-time")
class TurnsTest {
  private static final Duration TURN = Duration.ofMillis(100);

  @Test
  void eachThreadHasALockOfItsOwn() throws Exception {
    Set<String> taken = ConcurrentHashMap.newKeySet();

    Locks locks =
        name -> {
          taken.add(name);
          return () -> Thread.sleep(1);
        };

    KvMeasured measured = new LockTurns(List.of(locks), 16, false).run(TURN);

    assertEquals(16, taken.size());
    assertTrue(measured.operations() >= 16);
  }

  @Test
  void aLockThatFailsFailsTheTurn() {
    Locks failing =
        _ -> {
          throw new IllegalStateException("closed");
        };

    assertThrows(IOException.class, () -> new LockTurns(List.of(failing), 16, false).run(TURN));
  }

  @Test
  void contendersOfAllSessionsWantOneLock() throws Exception {
    Set<String> taken = ConcurrentHashMap.newKeySet();
    ReentrantLock lock = new ReentrantLock();
    Function<String, Locks> session =
        own ->
            Locks.of(
                name -> {
                  taken.add(own + " " + name);
                  return lock;
                });

    var _ = new LockTurns(List.of(session.apply("a"), session.apply("b")), 2, true).run(TURN);

    assertEquals(Set.of("a shared", "b shared"), taken);
  }
}
