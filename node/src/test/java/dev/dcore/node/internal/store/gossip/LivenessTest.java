package dev.dcore.node.internal.store.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// The member `a` observes the owners `b` to `e`. A string lists members by their letters.
class LivenessTest {
  private static final Map<String, Long> DIGESTS = Map.of("b", 7L, "c", 7L, "d", 7L, "e", 7L);

  private final Liveness liveness = new Liveness("a", 0);
  private Vouch answer = new Vouch(true, 1, 7, List.of());
  private Set<String> gone = Set.of();
  private long nowNanos;
  private int questions;
  private boolean byDatagram;

  @Test
  void membersThatDieOneByOneCutNobodyOff() {
    for (String running : List.of("abcde", "abcd", "abc", "ab", "a")) {
      assertEquals(running.substring(1), believedAfter(1, running, running));
      assertFalse(liveness.cutOff());
    }
  }

  @Test
  void aMemberThatIsCutOffKeepsItsVerdictsForALimitedTime() {
    assertEquals("bcde", believedAfter(1, "abcde", "bcde"));
    assertEquals("bcd", believedAfter(1, "abcd", "bcd"));
    assertEquals("bcd", believedAfter(1, "abc", ""), "the failure detector lags");
    assertEquals("bcd", believedAfter(890, "a", ""));
    assertTrue(liveness.cutOff());
    assertEquals("", believedAfter(15, "a", ""));
    assertFalse(liveness.cutOff());
  }

  @Test
  void aVouchThatExpiredDuringAPauseIsNotKept() {
    assertEquals("bcde", believedAfter(1, "abcde", "bcde"));
    nowNanos += Duration.ofSeconds(16).toNanos();
    assertEquals("b", believedAfter(1, "abcde", "b"));
    assertTrue(liveness.cutOff());
  }

  @Test
  void aLargeClusterCallsTheWholeRollOnlyIfASampleStaysSilent() {
    String others = "fghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    assertEquals("bcde", believedAfter(1, "abcde" + others, "bcde" + others));
    questions = 0;
    assertEquals("bcd", believedAfter(1, "abcd" + others, "bcd" + others));
    assertEquals(16, questions);

    assertEquals("bcd", believedAfter(2, "abc" + others, ""));
    assertTrue(liveness.cutOff());
  }

  @Test
  void forgettingACrashedMajorityEndsTheCutOff() {
    assertEquals("bcde", believedAfter(1, "abcde", "bcde"));
    assertEquals("bcde", believedAfter(30, "ab", "b"));
    gone = Set.of("c", "d", "e");
    assertEquals("b", believedAfter(1, "ab", "b"));
    assertFalse(liveness.cutOff());
  }

  @Test
  void aVouchExpiresAlthoughItsOwnerAnswersPings() {
    assertEquals("bc", believedAfter(1, "abc", "bc"));
    assertEquals("bc", believedAfter(14, "abc", "b"));
    assertEquals("b", believedAfter(1, "abc", "b"));
  }

  @Test
  void anOwnerWithOtherRowsIsBelievedOnlyAfterTimeForRepair() {
    answer = new Vouch(true, 1, 8, List.of());
    assertEquals("", believedAfter(5, "ab", "b"));
    assertEquals("b", believedAfter(1, "ab", "b"));
  }

  @Test
  void anIdleMemberAsksOnlyOwnersOnceAPeriod() {
    assertEquals("b", believedAfter(60, "abxyz", "bxyz"));
    assertEquals(1 + 60 / 5, questions);
  }

  @Test
  void aVouchByDatagramIsRenewedLessOftenButExpiresAsSoon() {
    byDatagram = true;
    assertEquals("b", believedAfter(61, "abx", "bx"));
    assertEquals(1 + 8, questions);
    assertFalse(believedAfter(15, "abx", "x").contains("b"));
  }

  private String believedAfter(int seconds, String running, String answering) {
    Set<String> names = new TreeSet<>(List.of(running.split("", 0)));
    for (int i = 0; i < seconds; i++) {
      nowNanos += Duration.ofSeconds(1).toNanos();
      var membership = new Liveness.MemberSets(names, names, gone, 3);
      Liveness.Round round = liveness.begin(nowNanos, membership, DIGESTS.keySet(), Set.of());
      questions += round.targets().size();
      Map<String, Vouch> answers = new TreeMap<>();
      round.targets().stream().filter(answering::contains).forEach(it -> answers.put(it, answer));
      liveness.end(round, answers, DIGESTS);
      if (byDatagram) {
        answers.keySet().forEach(owner -> liveness.renewAtHalfLife(owner, round));
      }
    }
    return String.join("", liveness.runs().keySet());
  }
}
