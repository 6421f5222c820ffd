package dev.dcore.kernel.internal.replica;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choices;
import org.junit.jupiter.api.Test;

final class CheckpointPaceTest {
  private static final long DUE = 1_000;
  private static final long HISTORY = 48 << 20;

  private final CheckpointPace pace = new CheckpointPace(DUE, Choices.seeded(1, "n1"));

  @Test
  void aFullLogBlocksAppendsOnlyWhileACheckpointIsInFlight() {
    pace.onLogged(DUE - 1);
    assertFalse(pace.isDue());
    pace.onLogged(1);
    assertTrue(pace.isDue());

    pace.onBegun();
    assertFalse(pace.isDue());
    pace.onLogged(6 * DUE);
    assertFalse(pace.blocksAppends());
    pace.onLogged(DUE);
    assertTrue(pace.blocksAppends());

    pace.onEnded(false);
    assertFalse(pace.blocksAppends(), "nothing would end it");
    assertTrue(pace.isDue(), "the next may succeed");
    assertFalse(pace.isStuck());

    pace.onBegun();
    assertTrue(pace.blocksAppends());
    pace.onEnded(false);
    assertTrue(pace.isStuck());
  }

  @Test
  void aLargeHistoryPutsCheckpointsOffWithinTheFreeCapacity() {
    CheckpointPace pace = new CheckpointPace(HISTORY, Choices.seeded(1, "n1"));
    pace.onHistorySize(HISTORY, Long.MAX_VALUE);
    pace.onLogged(2 * HISTORY - 1);
    assertFalse(pace.isDue());
    pace.onHistorySize(HISTORY, HISTORY / 2);
    assertTrue(pace.isDue());
    pace.onHistorySize(HISTORY, Long.MAX_VALUE);
    assertTrue(pace.isDue(), "a start would load the keys that were deleted since");
  }

  @Test
  void theLogStaysBoundedHoweverLargeTheHistoryIs() {
    pace.onHistorySize(HISTORY, Long.MAX_VALUE);
    pace.onLogged(4 * DUE);
    assertTrue(pace.isDue());
  }

  @Test
  void logDoesNotWaitBecauseTheHistoryWasCompacted() {
    CheckpointPace pace = new CheckpointPace(HISTORY, Choices.seeded(1, "n1"));
    pace.onHistorySize(HISTORY, Long.MAX_VALUE);
    pace.onLogged(3 * HISTORY);
    pace.onHistorySize(0, Long.MAX_VALUE);
    assertTrue(pace.isDue());
    pace.onBegun();
    assertFalse(pace.blocksAppends());

    pace.onEnded(true);
    pace.onLogged(3 * HISTORY);
    assertTrue(pace.isLogFull());
  }

  @Test
  void completedCheckpointMakesRoomForWhatItHolds() {
    pace.onLogged(7 * DUE);
    pace.onBegun();
    pace.onLogged(5 * DUE);
    assertTrue(pace.blocksAppends());

    pace.onEnded(true);

    assertFalse(pace.isLogFull());
    assertTrue(pace.isDue());
    pace.onLogged(3 * DUE);
    assertTrue(pace.isLogFull());
  }
}
