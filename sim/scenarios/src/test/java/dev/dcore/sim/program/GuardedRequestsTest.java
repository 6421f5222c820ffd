package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.GuardedRequests;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Messages;
import dev.dcore.node.RequestPolicy;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Checks how often a request is retried when its handler always fails.
@ExtendWith(InSimulator.class)
final class GuardedRequestsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int REQUESTS = 100;

  /// The initial retry budget of a new guard.
  private static final int FIRST_RETRIES = 10;

  @Test
  void aRequestThatMayHaveBeenHandledIsNotRetried() throws Exception {
    assertEquals(0, retries(RequestPolicy.DEFAULT));
  }

  @Test
  void oneRequestInTenIsRetried() throws Exception {
    int retries = retries(RequestPolicy.DEFAULT.whenRepeatable());

    assertTrue(retries > FIRST_RETRIES && retries <= FIRST_RETRIES + REQUESTS / 10, "" + retries);
  }

  private static int retries(RequestPolicy policy) throws Exception {
    Messages messages = LocalCluster.start(1).node(1).messages();
    AtomicInteger calls = new AtomicInteger();
    var _ =
        messages.on(
            String.class,
            (_, _) -> {
              throw new IOException("call " + calls.incrementAndGet() + " fails");
            });
    try (GuardedRequests guarded =
        messages.guarded(policy.withBreaker(Integer.MAX_VALUE, TIMEOUT))) {
      for (int i = 0; i < REQUESTS; i++) {
        assertThrows(
            CompletionException.class, guarded.request("n1", "", String.class, TIMEOUT)::join);
      }
    }
    return calls.get() - REQUESTS;
  }
}
