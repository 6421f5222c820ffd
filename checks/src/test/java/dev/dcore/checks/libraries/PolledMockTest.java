package dev.dcore.checks.libraries;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;

import dev.dcore.sim.program.Simulated;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Mockito's `timeout` throws and catches an `AssertionError` at each poll.
@Tag("slow")
class PolledMockTest {
  private static void awaitCall(long millis) {
    Runnable mailer = mock(Runnable.class);
    var _ = Executors.newSingleThreadScheduledExecutor().schedule(mailer, 1, SECONDS);
    verify(mailer, timeout(millis)).run();
  }

  @Test
  void onlyTheLastPollCounts() {
    Simulated.run(1, () -> awaitCall(2_000));

    String why =
        assertThrows(AssertionError.class, () -> Simulated.run(1, () -> awaitCall(500)))
            .getMessage();
    assertTrue(why.startsWith("seed 1, 0.5") && why.contains(" s: Wanted but not invoked"), why);
  }
}
