package dev.dcore.etcd;

import static dev.dcore.etcd.GrpcClient.utf8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.etcd.wire.Wire;
import dev.dcore.io.internal.platform.Upkeep;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LockReleasesTest {
  private final LockReleases releases = new LockReleases();

  /// Whether each attempt had priority.
  private final List<Boolean> attempts = new ArrayList<>();

  @ParameterizedTest
  @CsvSource({
    "/lock/694d77aa9e38260f, '', true",
    "/lock/694d77aa9e38260f, /m, false",
    "/lock/17, '', false",
    "/lock/694d77aa9e38260f694d77aa9e38260f, '', false",
    "/lock-694d77aa9e38260f, '', false",
    "694d77aa9e38260f, '', false",
  })
  void aReleaseDeletesOneKeyThatEndsInALease(String key, String end, boolean release) {
    var delete = Wire.DeleteRequest.newBuilder().setKey(utf8(key)).setRangeEnd(utf8(end));
    var step = Wire.Operation.newBuilder().setRequestDeleteRange(delete);

    assertEquals(release, LockReleases.isRelease(delete.build()));
    assertEquals(
        release, LockReleases.isRelease(Wire.TxnRequest.newBuilder().addSuccess(step).build()));
  }

  @Test
  void aReleaseThatTheStoreShedsIsSentAgainWithPriority() throws Exception {
    assertEquals("released", sendFailingWith(EtcdError.TOO_MANY_REQUESTS).join());
    assertEquals(List.of(false, true), attempts);
  }

  @Test
  void aReleaseWithAnUnknownOutcomeIsNotSentAgain() throws Exception {
    assertTrue(sendFailingWith(EtcdError.TIMEOUT).isCompletedExceptionally());
    assertEquals(List.of(false), attempts);
  }

  @Test
  void aFloodOfReleasesGetsNoPriority() throws Exception {
    CompletableFuture<String> unanswered = new CompletableFuture<>();
    for (int i = 0; i < LockReleases.SPARED_MAX; i++) {
      releases.send(() -> unanswered).cancel(false);
    }
    assertTrue(sendFailingWith(EtcdError.TOO_MANY_REQUESTS).isCompletedExceptionally());

    unanswered.complete("released");
    assertFalse(sendFailingWith(EtcdError.TOO_MANY_REQUESTS).isCompletedExceptionally());
  }

  private CompletableFuture<String> sendFailingWith(EtcdError error) throws EtcdFailed {
    return releases.send(
        () -> {
          attempts.add(Upkeep.hasPriority());
          return Upkeep.hasPriority()
              ? CompletableFuture.completedFuture("released")
              : CompletableFuture.failedFuture(new EtcdFailed(error));
        });
  }
}
