package dev.dcore.node.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class RetryTest {
  private final List<String> said = new ArrayList<>();
  private final Retry endless = new Retry(Scheduler.SYSTEM, said::add, null);

  /// Returns a call that fails with each code in turn and then succeeds.
  private static Retry.Call<String> failing(ErrorCode... codes) {
    Queue<ErrorCode> left = new ArrayDeque<>(List.of(codes));
    return () -> {
      ErrorCode next = left.poll();
      if (next != null) {
        throw new DcoreException(next, next.name());
      }
      return "done";
    };
  }

  @Test
  void onlyTheFirstFailureOfACallIsReported() throws Exception {
    assertEquals("done", endless.run(failing(ErrorCode.UNAVAILABLE, ErrorCode.INDETERMINATE)));
    assertEquals(List.of("UNAVAILABLE"), said);
  }

  @Test
  void anInvalidRequestIsNotRepeated() {
    assertThrows(DcoreException.class, () -> endless.run(failing(ErrorCode.INVALID_ARGUMENT)));
  }

  @Test
  void itGivesUpAfterItsLimit() {
    Retry limited = new Retry(Scheduler.SYSTEM, said::add, Duration.ofNanos(1));
    var call = failing(ErrorCode.UNAVAILABLE, ErrorCode.UNAVAILABLE);
    assertThrows(DcoreException.class, () -> limited.run(call));
  }

  @Test
  void itEndsWithItsNode() throws Exception {
    assertNull(
        endless.run(
            () -> {
              throw new IllegalStateException("the node is stopped");
            }));
  }
}
