package dev.dcore.io.coordinators;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.Fence;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HoldersTest {
  private final Holders holders = new Holders();

  private Holding enter(int keys) {
    Fence fence = Fence.of(Collections.nCopies(keys, new Fence.Key(new byte[100], 1)));
    Holding holding = new Holding(holders, "lock", () -> fence, () -> null);
    holding.enter();
    return holding;
  }

  @Test
  void aReleaseWaitsForAWriteThatIsOnlyStarting() {
    Holding holding = enter(1);
    CompletableFuture<Boolean> write =
        holders.write(
            _ -> CompletableFuture.completedFuture(holding.writesEnded().isDone()),
            KvStoreFailed::new);
    assertFalse(write.join());
    assertTrue(holding.isSettled());
  }

  @Test
  void aStageMayReleaseWithoutWaitingForItsOwnWrite() {
    Holding holding = enter(1);
    CompletableFuture<Boolean> command = new CompletableFuture<>();
    var settled =
        holders.write(_ -> command, KvStoreFailed::new).thenApply(_ -> holding.isSettled());
    command.complete(true);
    assertTrue(settled.join());
  }

  @Test
  void aCancelledWriteIsWithdrawnAndStaysInDoubt() {
    Holding holding = enter(1);
    CompletableFuture<Boolean> command = new CompletableFuture<>();
    holders.write(_ -> command, KvStoreFailed::new).cancel(false);
    assertTrue(command.isCancelled());
    assertFalse(holding.isSettled());
  }

  @Test
  void aWriteUnderMoreLocksThanTheStoreChecksIsRefused() {
    var _ = enter(1_000);
    assertEquals(1_000, write().join().keys().size());
    var _ = enter(1_000);
    assertEquals(ErrorCode.LIMIT_EXCEEDED, ErrorCode.of(write().exceptionNow()));
  }

  private CompletableFuture<Fence> write() {
    return holders.write(CompletableFuture::completedFuture, KvStoreFailed::new);
  }
}
