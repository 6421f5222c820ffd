package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.Campaign;
import io.microraft.impl.log.RaftLog;
import io.microraft.model.impl.DefaultRaftModelFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs MicroRaft 0.7 in our simulator, to show that our checkers are not tailored to our own Raft.
/// A failure means a bug in either MicroRaft or the checkers.
@Tag("slow")
final class MicroRaftTest {
  private static final int SEEDS = 60;
  private static final long FAULT_NANOS = Duration.ofSeconds(24).toNanos();

  /// Events that cannot occur here: voters never change, replicas never stop, and MicroRaft has no
  /// handling for a lost log tail or a lost ballot.
  private static final String NEVER_HAPPENS =
      "joint_configurations|stopped_replicas|checkpoints|tails_.*|ballots_.*";

  @Test
  @Tag("soak")
  void threeNodesHoldTheGuaranteesUnderFaults() {
    new Campaign()
        .run(SEEDS, Campaign.replayOf(getClass()), MicroRaftTest::check)
        .assertEveryFaultHappened();
  }

  @Test
  void aSnapshotMayOutliveALeaderThatToldNobodyOfItsCommits() {
    assertTrue(check(187).containsKey(MicroRaftRun.LATE_COMMITS));
  }

  @Test
  void aNodeThatKeepsStaleEntriesAfterASnapshotRestartsWithoutThem() {
    assertTrue(check(229395395).containsKey(MicroRaftRun.STALE_ENTRIES));
    assertTrue(check(229395506).containsKey(MicroRaftRun.STALE_ENTRIES));
  }

  /// Reproduces the bug that [MicroRaftNode] works around, without any of our code: terms decrease
  /// along the log.
  @Test
  void microRaftKeepsEntriesThatASnapshotContradicts() {
    DefaultRaftModelFactory models = new DefaultRaftModelFactory();
    RaftLog log = RaftLog.create(10);
    for (long index = 1; index <= 3; index++) {
      log.appendEntry(
          models.createLogEntryBuilder().setIndex(index).setTerm(1).setOperation("stale").build());
    }
    log.setSnapshot(
        models
            .createSnapshotEntryBuilder()
            .setIndex(2)
            .setTerm(2)
            .setSnapshotChunks(List.of())
            .setGroupMembersView(MicroRaftRecords.members(3))
            .build());
    assertEquals(2, log.snapshotEntry().getTerm());
    assertEquals(3, log.lastLogOrSnapshotIndex());
    assertEquals(1, log.lastLogOrSnapshotTerm());
  }

  @Test
  void theSameSeedGivesTheSameRun() {
    assertEquals(hash(7), hash(7));
    assertNotEquals(hash(7), hash(8));
  }

  /// Shows that the checkers can fail. Otherwise the other tests would prove nothing.
  @Test
  void storesThatDoNotSyncAreCaught() {
    boolean caught = false;
    for (long seed = 1; seed <= SEEDS && !caught; seed++) {
      MicroRaftRun run = new MicroRaftRun(seed, 3);
      run.doNotSync();
      run.run(FAULT_NANOS);
      caught = !run.violations().isEmpty();
    }
    assertTrue(caught);
  }

  private static String hash(long seed) {
    MicroRaftRun run = new MicroRaftRun(seed, 3);
    run.run(FAULT_NANOS);
    return run.traceHash();
  }

  /// @return how often each event occurred
  private static Map<String, Integer> check(long seed) {
    MicroRaftRun run = new MicroRaftRun(seed, 3);
    run.run(FAULT_NANOS);
    assertEquals(List.of(), run.violations());
    Map<String, Integer> happened = new TreeMap<>(run.happened());
    happened.keySet().removeIf(each -> each.matches(NEVER_HAPPENS));
    happened.put("operations", run.workload().operations());
    return happened;
  }
}
