package dev.dcore.node.internal.coordination.limiter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.limiter.LimiterMachine;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.internal.context.OrderlyStop;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.store.StorePort;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class LimitersTest {
  private record RefusingStore(ErrorCode code) implements StorePort {
    @Override
    public CompletableFuture<byte[]> submit(String machine, byte[] command) {
      return CompletableFuture.failedFuture(new GroupFailed(code, "no state machine " + machine));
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

  /// A leader of 0.7 answers with the first code, and an agent of 0.7 with the second.
  @ParameterizedTest
  @EnumSource(names = {"UNSUPPORTED", "INVALID_ARGUMENT"})
  void theRefusalOfAnEarlierReleaseSaysWhatToDo(ErrorCode code) {
    Scheduler scheduler = Scheduler.SYSTEM;
    var limiters =
        new Limiters(new RefusingStore(code), OrderlyStop.ofClient(scheduler), scheduler);

    GroupFailed failed = assertThrows(GroupFailed.class, limiters.limiter("a", 1, 1)::tryAcquire);

    assertEquals(ErrorCode.UNSUPPORTED, failed.code());
    assertEquals(LimiterMachine.TOO_OLD, failed.getMessage());
  }
}
