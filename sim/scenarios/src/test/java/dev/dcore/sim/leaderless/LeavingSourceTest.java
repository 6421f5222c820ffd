package dev.dcore.sim.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.protocols.crdt.LeaderlessConfig;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// The only member that has data stops while a new member is about to copy it.
class LeavingSourceTest {
  private final Trio trio = new Trio(LeaderlessConfig.DEFAULT);

  @Test
  void theNewMemberWaitsForItsReturn() {
    trio.n2.kill();
    trio.n3.kill();
    trio.put(trio.n1, "key", "value");
    trio.cluster.runFor(Duration.ofMinutes(1));
    trio.n2.disk().wipe();
    trio.n2.start();
    for (int millis = 0; !missing().map(Questions.MissingCopy::inUse).orElse(false); millis++) {
      assertTrue(millis < 10_000, "n2 never hears of the data");
      trio.cluster.runFor(Duration.ofMillis(1));
    }
    trio.n2.disk().hang();
    trio.n1.leave(0);
    trio.await("n1 stops", () -> !trio.n1.running());
    trio.n2.disk().answer();
    trio.cluster.runFor(Duration.ofSeconds(10));
    assertTrue(missing().isPresent(), "n2 has begun empty");

    trio.start(trio.n1);
    trio.await("n2 copies", () -> missing().isEmpty());
    trio.cluster.runFor(Duration.ofSeconds(1));
    assertEquals(List.of("value"), trio.values(trio.n2, "key"));
  }

  private Optional<Questions.MissingCopy> missing() {
    return trio.ask(trio.n2, new Questions.AskMissingCopy());
  }
}
