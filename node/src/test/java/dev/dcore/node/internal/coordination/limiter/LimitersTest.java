package dev.dcore.node.internal.coordination.limiter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.limiter.LimiterMachine;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages;
import dev.dcore.kernel.internal.store.limiter.Rate;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.RateLimiter;
import dev.dcore.node.internal.context.OrderlyStop;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.store.StorePort;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class LimitersTest {
  /// Fails with each code in turn, and then grants a permit.
  private record RefusingStore(Iterator<ErrorCode> codes) implements StorePort {
    @Override
    public CompletableFuture<byte[]> submit(String machine, byte[] command) {
      var granted = new LimiterMessages.Status(new Rate(1, 1), false, 0, 1, 1, 0);
      return codes.hasNext()
          ? CompletableFuture.failedFuture(new GroupFailed(codes.next(), "refused by " + machine))
          : CompletableFuture.completedFuture(LimiterMessages.ANSWERS.encode(granted));
    }

    @Override
    public CompletableFuture<byte[]> ask(String machine, byte[] query, ReadLevel level) {
      return submit(machine, query);
    }

    @Override
    public CompletableFuture<byte[]> askLeader(String machine, byte[] question) {
      return submit(machine, question);
    }
  }

  private static RateLimiter limiter(ErrorCode... refusals) {
    Scheduler scheduler = Scheduler.SYSTEM;
    var store = new RefusingStore(List.of(refusals).iterator());
    return new Limiters(store, OrderlyStop.ofClient(scheduler), scheduler).limiter("a", 1, 1);
  }

  @Test
  void aTakeWhoseAgentDiesIsSentAgain() throws Exception {
    assertTrue(limiter(ErrorCode.INDETERMINATE).tryAcquire());
  }

  /// A leader of 0.7 answers with the first code, and an agent of 0.7 with the second.
  @ParameterizedTest
  @EnumSource(names = {"UNSUPPORTED", "INVALID_ARGUMENT"})
  void theRefusalOfAnEarlierReleaseSaysWhatToDo(ErrorCode code) {
    GroupFailed failed = assertThrows(GroupFailed.class, limiter(code)::tryAcquire);

    assertEquals(ErrorCode.UNSUPPORTED, failed.code());
    assertEquals(LimiterMachine.TOO_OLD, failed.getMessage());
  }
}
