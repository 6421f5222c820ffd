package dev.dcore.sim.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.protocols.crdt.LeaderlessConfig;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A new member has received its first copy, but its disk is slow to save it.
class UnsavedCopyTest {
  private final Trio trio = new Trio(LeaderlessConfig.DEFAULT);

  @Test
  void readsWaitUntilTheCopyIsSaved() {
    trio.n2.kill();
    trio.n3.kill();
    trio.put(trio.n1, "key", "value");
    trio.cluster.runFor(Duration.ofMinutes(1));
    trio.n2.disk().wipe();
    trio.n2.start();
    boolean[] received = {false};
    for (int steps = 0; !received[0]; steps++) {
      assertTrue(steps < 100_000, "n2 never copies the data");
      trio.cluster.runFor(Duration.ofNanos(100_000));
      trio.n2.ask(
          new Questions.AskStatus(),
          status -> {
            if (!received[0] && status.ok() && status.get().entries() > 0) {
              received[0] = true;
              trio.n2.disk().hang();
            }
          });
    }
    List<Integer> found = new ArrayList<>();
    trio.n2.ask(
        new Questions.Read(Trio.MAP, Bytes.utf8("key"), Consistency.ONE, Trio.TIMEOUT_NANOS),
        entry -> found.add(entry.get().siblings().size()));
    trio.n2.ask(
        new Questions.Scan(Trio.MAP, new byte[0], 10),
        page -> found.add(page.get().items().size()));
    trio.n2.ask(
        new Questions.ListObjects("", new byte[0], 10),
        page -> found.add(page.get().items().size()));
    trio.cluster.runFor(Duration.ofSeconds(1));
    boolean ready = trio.ask(trio.n2, new Questions.AskMissingCopy()).isEmpty();
    trio.n2.disk().answer();
    trio.cluster.runFor(Duration.ofSeconds(1));

    assertEquals(List.of(1, 1, 1), found);
    assertFalse(ready, "a backup would lack the copy");
  }
}
