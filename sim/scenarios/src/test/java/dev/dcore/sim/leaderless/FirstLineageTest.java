package dev.dcore.sim.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.internal.protocols.crdt.Change;
import dev.dcore.kernel.internal.protocols.crdt.LeaderlessConfig;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class FirstLineageTest {
  private static final Questions.Update ADD =
      new Questions.Update(Trio.COUNTER, List.of(new Change.Add(1)), Consistency.ONE, 0);

  @Test
  void simultaneousFirstWritesShareOneLineage() {
    Trio trio = new Trio(LeaderlessConfig.DEFAULT, 24);
    trio.cluster.nodes().forEach(node -> node.ask(ADD, _ -> {}));
    trio.await(
        "all have added",
        () -> trio.read(trio.n1, Trio.COUNTER, "", Consistency.ONE).get().count() == 24);
    trio.settle();
    assertEquals(1, trio.status(trio.n1).lineages());
  }

  @Test
  void aFirstWriteNeedsNoArbiter() {
    Trio trio = new Trio(LeaderlessConfig.DEFAULT, 8);
    trio.n1.disk().hang();
    long startNanos = trio.cluster.nowNanos();
    assertTrue(trio.ask(trio.n2, ADD).ok());
    assertTrue(trio.cluster.nowNanos() - startNanos < Duration.ofMillis(1_500).toNanos());
  }
}
