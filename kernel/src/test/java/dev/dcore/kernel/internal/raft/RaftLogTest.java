package dev.dcore.kernel.internal.raft;

import static dev.dcore.kernel.internal.raft.DrivenRaft.OTHER;
import static dev.dcore.kernel.internal.raft.DrivenRaft.SELF;
import static dev.dcore.kernel.internal.raft.DrivenRaft.TERM;
import static dev.dcore.kernel.internal.raft.DrivenRaft.THIRD;
import static dev.dcore.kernel.internal.raft.DrivenRaft.VOTERS;
import static dev.dcore.kernel.internal.raft.DrivenRaft.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.dcore.kernel.base.Choices;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests the contents and size limits of the in-memory log.
final class RaftLogTest {
  private static final int ENTRY_BYTES = entry(1, 1).memoryBytes();

  private final Entry[] entries = {entry(1, 1), entry(2, 1), entry(3, 1), entry(4, 1)};

  @Test
  void snapshotReplacesAllEntriesAndVoters() {
    Configuration voters = Configuration.of(List.of(SELF, OTHER));
    RaftLog log = log();

    log.reset(new Boundary(9, TERM, voters));

    assertEquals(9, log.lastIndex());
    assertEquals(TERM, log.lastTerm());
    assertFalse(log.votes(THIRD));
  }

  @Test
  void messageHoldsTheEntriesThatFitButAtLeastOne() {
    assertEquals(List.of(entries[1], entries[2]), log().slice(2, 2 * Entry.HEADER_BYTES));
    assertEquals(List.of(entries[1]), log().slice(2, 1));
  }

  @Test
  void appliedEntriesLeaveMemoryWhenTheyExceedTheLimit() {
    // A follower has no lagging peers to serve, so it keeps only a sixteenth of the limit.
    RaftConfig small = new RaftConfig(4, 1, 1, 1, 1, 1 << 20, 16L * 2 * ENTRY_BYTES);
    DrivenRaft node = new DrivenRaft(small, Choices.seeded(1, "n1")).start(TERM, entries);
    node.raft.recall(0, 4, _ -> {});

    assertEquals(0, node.raft.carriedOut(2));
    assertEquals(2, node.raft.carriedOut(3));

    node.step(new RaftInput.Compact(2));
    assertEquals(2, node.raft.boundary());
    assertEquals(ENTRY_BYTES, node.raft.waitingBytes());
  }

  private RaftLog log() {
    RaftLog log = new RaftLog();
    log.reset(new Boundary(0, 0, VOTERS));
    List.of(entries).forEach(log::append);
    return log;
  }
}
