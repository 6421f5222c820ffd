package dev.dcore.checks.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.checks.operator.Complaint.Kind;
import dev.dcore.checks.operator.Judge.Failure;
import dev.dcore.kernel.testing.Needs;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The random operator finds the known faults in the jars of 0.6, which also shows that its
/// judgements can fail. A change to the [Planner] or the [Inventory] may need other seeds.
@Tag("slow")
@Tag("soak")
@Tag("soak-only")
@Needs("git")
class KnownFaultsIT {
  private static final Judge JUDGE = new Judge("0.6", List.of("0.5"));

  @AfterAll
  static void close() {
    JUDGE.close();
  }

  @Test
  void serversThatStopFirstLoseTheStore() throws Exception {
    Failure failure = Shrinker.shrink(JUDGE, find(2421, Kind.NO_STORE));

    assertEquals("0.5 survives this", failure.reason());
    assertEquals("[add m2 unmarked agent b 2, stop s1, stop m2, start s1, check]", steps(failure));
  }

  @Test
  void theOldStoreRunsOnDuringARestore() throws Exception {
    assertTrue(steps(find(2290, Kind.LOST_WRITE)).endsWith("restore, check]"));
  }

  @Test
  void aLongPartitionDiscardsWhatTheLargerSideAcknowledged() throws Exception {
    assertTrue(steps(find(546, Kind.LOST_UPDATE)).endsWith("cut s1, wait 3900, heal, check]"));
  }

  @Test
  void aRecreatedSeedStaysAlone() throws Exception {
    Failure failure = Shrinker.shrink(JUDGE, find(99, Kind.LEFT_OUT));

    assertEquals("[stop s1, delete s1, add s5 server agent a 1, check]", steps(failure));
  }

  @Test
  void votesGatherInOneZone() throws Exception {
    assertEquals("0.5 survives this", find(836, Kind.ZONE_NEEDED).reason());
  }

  private static Failure find(long seed, Kind kind) throws Exception {
    Failure failure = JUDGE.failure(Planner.plan(seed), seed, false).orElseThrow();
    assertEquals(kind, failure.complaint().kind(), failure::toString);
    return failure;
  }

  private static String steps(Failure failure) {
    return failure.plan().steps().toString();
  }
}
