package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.raft.RaftConfig;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.SimProcess;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests a leader whose disk hangs.
@Tag("slow")
@Tag("soak")
final class HungDiskTest {
  private static final Duration RESUMES_WITHIN =
      Duration.ofNanos(2 * RaftConfig.DEFAULT.electionNanos());

  /// This holds even for a writer on the node with the hung disk.
  @Seeds(300)
  void writesGoOnWithinTwoElectionTimeouts(long seed) {
    SimulatedGroup group = started(seed);
    SimProcess hung = group.leader();
    SimProcess writer = group.node((int) (seed % 3) + 1);
    group.put(writer, "k", "before");
    group.simulation.runFor(Duration.ofMillis(seed * 7 % 100).toNanos());

    hung.disk().hang();
    long began = group.simulation.queue().nowNanos();
    group.put(writer, "k", "after");

    Duration took = Duration.ofNanos(group.simulation.queue().nowNanos() - began);
    assertTrue(took.compareTo(RESUMES_WITHIN) <= 0, () -> "the write took " + took);
  }

  @Test
  void aNodeWithAHungDiskDisturbsNoOtherAndCatchesUp() {
    SimulatedGroup group = started(1);
    SimProcess hung = group.leader();
    SimProcess other = group.node(hung.index() == 0 ? 2 : 1);
    hung.disk().hang();
    group.put(other, "k", "after");
    group.runFor(2); // The others agree without it, and then it hands over.
    SimProcess next = group.leader();
    long term = group.status(next).raft().term();

    group.runFor(60);
    group.put(other, "k", "later");
    assertNotEquals(hung, next);
    assertEquals(next, group.leader());
    assertEquals(term, group.status(next).raft().term());

    hung.disk().answer();
    group.runFor(2);
    assertEquals("later", group.get(hung, "k", ReadLevel.LOCAL));
    assertEquals(term, group.status(next).raft().term());
  }

  /// The failed voter has the whole log, which cannot grow while the leader is handing over.
  @ParameterizedTest
  @CsvSource({"0, false", "0, true", "3, false"})
  void theLeaderPassesOverAVoterThatHasJustFailed(int rank, boolean onlyItsDisk) {
    SimulatedGroup group = new SimulatedGroup(1, 5, 5);
    group.startAll();
    group.runFor(5);
    SimProcess hung = group.leader();
    List<SimProcess> others = group.voters().stream().filter(each -> each != hung).toList();
    SimProcess writer = others.get(1);
    hung.disk().hang();
    group.put(writer, "k", "before");
    group.simulation.runFor(Duration.ofMillis(100).toNanos());

    if (onlyItsDisk) {
      others.get(rank).disk().hang();
    } else {
      others.get(rank).losePower();
    }
    group.runFor(3);

    group.put(writer, "k", "after");
    assertNotEquals(hung, group.leader());
  }

  private static SimulatedGroup started(long seed) {
    SimulatedGroup group = new SimulatedGroup(seed, 3, 3);
    group.startAll();
    group.runFor(5);
    return group;
  }
}
