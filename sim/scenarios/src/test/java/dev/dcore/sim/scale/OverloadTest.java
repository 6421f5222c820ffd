package dev.dcore.sim.scale;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Soak;
import dev.dcore.sim.junit.Seeds;
import java.util.List;
import org.junit.jupiter.api.Tag;

/// The figures of `sizing.md` for a cluster that is short of CPU. `soak` runs ten seeds of each.
@Tag("slow")
@Tag("soak")
class OverloadTest {
  @Seeds(1)
  void twiceTheCapacityKeepsTheGoodput(long seed) {
    assertGoodput(Overloads.flood(seed, 2, 1));
  }

  @Seeds(1)
  @Tag("soak-only")
  void fiveTimesTheCapacityKeepsTheGoodput(long seed) {
    assertGoodput(Overloads.flood(seed, 5, 1));
  }

  @Seeds(1)
  @Tag("soak-only")
  void severalOverloadingMembersKeepTheGoodput(long seed) {
    assertGoodput(Overloads.flood(seed, 3, 6));
  }

  @Seeds(1)
  void retryingCallersRecoverFromAStall(long seed) {
    assertRecovers(Overloads.stall(seed));
  }

  @Seeds(1)
  void aFailoverTakesOneElectionAndLosesNoLock(long seed) {
    Overloads.Recovery failover = Overloads.failover(seed, Soak.size("dcore.members", 60, 200));

    assertRecovers(failover);
    assertEquals(1, failover.counts().elections());
  }

  @Seeds(1)
  void starvedMembersStartTogether(long seed) {
    Overloads.Recovery start = Overloads.start(seed, 48);

    assertRecovers(start);
    assertTrue(start.counts().connections() <= 25 * 48, start::toString);
  }

  private static void assertGoodput(Overloads.Goodput seen) {
    System.out.println(seen);
    assertTrue(seen.worstShare() >= 0.8 && seen.indeterminateShare() < 0.01, seen::toString);
    assertEquals(0, seen.locksLost());
  }

  private static void assertRecovers(Overloads.Recovery seen) {
    System.out.println(seen);
    assertEquals(List.of(), seen.violations());
    assertEquals(0, seen.locksLost());
  }
}
