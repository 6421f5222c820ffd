package dev.dcore.checks.bugs;

import dev.dcore.checks.bugs.Replay.Kind;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Replays each published bug on the faulty release and on the fixed one.
@Tag("slow")
@Tag("soak")
@Tag("soak-only")
class PublishedBugsIT extends ReplaySuite {
  /// Keeps this part of `soak` within its time budget.
  private static final int FIXED_SEEDS_MAX = 10;

  static List<Replay> bugs() throws IOException {
    return Replay.selected(Kind.ISSUE);
  }

  @ParameterizedTest
  @MethodSource("bugs")
  void theSeedFailsOnTheFaultyRelease(Replay bug) throws Exception {
    replayer.assertFails(bug);
  }

  @ParameterizedTest
  @MethodSource("bugs")
  void seedsUpToTheFailingOnePassOnTheFixedRelease(Replay bug) throws Exception {
    int last = bug.number("seed");
    int first = Math.max(1, last - FIXED_SEEDS_MAX + 1);

    replayer.assertPasses(bug, "fixed", first, last);
  }
}
