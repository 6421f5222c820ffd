package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.node.KeyValues;
import dev.dcore.node.Subscription;
import dev.dcore.node.client.DcoreClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Which threads a client's calls pass through.
@Tag("slow")
final class CallThreadsTest {
  private static final byte[] KEY = Bytes.utf8("team/key");

  @Test
  void writesKeepTheirOrderWhicheverThreadSubmitsThem() {
    assertEquals(List.of(), new CallOrder().apply(1));
  }

  @Test
  void theAgentStartsNoThreadToCompleteALockCycle() {
    Runs.calmly(
        () -> {
          SecuredAgents agents = new SecuredAgents();
          try (DcoreClient client = CallOrder.startWithClient(agents)) {
            cycle(client, 5); // A new stream expects large answers.
            List<Thread> completers = new ArrayList<>();
            try (Subscription _ =
                agents
                    .node("n1")
                    .listen(
                        (write, _, _) -> {
                          if (write) {
                            completers.add(Thread.currentThread());
                          }
                        })) {
              cycle(client, 10);
            }
            assertEquals(20, completers.size());
            assertEquals(1, completers.stream().distinct().count());
          }
        });
  }

  @Test
  void aUsersCallbackMayWaitForAnotherCall() {
    Runs.calmly(
        () -> {
          try (DcoreClient client = CallOrder.startWithClient(new SecuredAgents())) {
            cycle(client, 1);
            KeyValues keys = client.keyValues().bytes();
            assertFalse(keys.put(KEY, KEY).thenApply(_ -> keys.get(KEY).join()).get().isEmpty());
          }
        });
  }

  private static void cycle(DcoreClient client, int count) throws Exception {
    for (int i = 0; i < count; i++) {
      client.locks().lock("team/lock").acquire(Duration.ofSeconds(5)).close();
    }
  }
}
