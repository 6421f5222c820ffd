package dev.dcore.kernel.internal.protocols.crdt;

import static dev.dcore.kernel.crdt.Consistency.MAJORITY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.dcore.kernel.internal.membership.Mark;
import dev.dcore.kernel.internal.protocols.crdt.Message.CountedMember;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class CensusTest {
  private static final LeaderlessConfig THREE_VOTERS =
      LeaderlessConfig.DEFAULT.withReplicasMin(3).withVoters(3);

  @Test
  void aMajorityOfAllMeetsTheMajoritiesOfOlderReleases() {
    Census census = census(THREE_VOTERS, "s1", "s2", "s3", "t1", "t2", "t3", "t4");

    assertNull(census.shortage(MAJORITY, List.of("s1", "s2"), false));
    assertNotNull(census.shortage(MAJORITY, List.of("s1", "s2", "t1"), true));
    assertNotNull(census.shortage(MAJORITY, List.of("s1", "t1", "t2", "t3"), true));
    assertNull(census.shortage(MAJORITY, List.of("s1", "s2", "t1", "t2"), true));
  }

  @Test
  void aRespondentTellsWhichOfItsMembersCount() {
    Census census =
        census(LeaderlessConfig.DEFAULT, "t1", "t2")
            .with(List.of(new CountedMember("s1", Roster.code(Mark.NONE))))
            .with(List.of(new CountedMember("t3", Roster.code(Mark.TEMPORARY))));

    assertNotNull(census.shortage(MAJORITY, List.of("t1", "t2", "t3"), false));
    assertNull(census.shortage(MAJORITY, List.of("s1"), false));
  }

  @Test
  void theMinimumAppliesUntilAMajorityOfItIsKnown() {
    LeaderlessConfig seven = THREE_VOTERS.withReplicasMin(7);

    assertEquals(7, census(seven, "s1", "s2", "s3", "s4").countingMin());
    assertEquals(7, census(seven, "s1", "s2", "t1").countingMin());
    assertEquals(3, census(seven, "s1", "s2", "s3", "t1").countingMin());
    assertEquals(1, census(seven.withVoters(0), "s1", "t1", "t2", "t3").countingMin());
  }

  @Test
  void aTemporaryMemberDoesNotLowerTheMinimumOfServersThatHaveHandedOver() {
    Map<String, Mark> marks = new TreeMap<>(Map.of("t1", Mark.TEMPORARY));
    List.of("s1", "s2", "s3").forEach(name -> marks.put(name, Mark.NONE));
    Census census =
        new Census(THREE_VOTERS.withVoters(0), new TreeSet<>(List.of("s1", "s2")), marks);

    assertEquals(2, census.majorityWithout("s2"));
  }

  @Test
  void theFirstLastingMemberDoesNotCountAloneIfNoSizeIsConfigured() {
    Map<String, Mark> marks = new TreeMap<>(Map.of("s1", Mark.LASTING, "s2", Mark.NONE));
    Census census = new Census(LeaderlessConfig.DEFAULT, marks.keySet(), marks);

    assertNotNull(census.shortage(MAJORITY, List.of("s1"), false));
  }

  /// The names of temporary members begin with `t`.
  private static Census census(LeaderlessConfig config, String... names) {
    Map<String, Mark> marks = new TreeMap<>();
    for (String name : names) {
      marks.put(name, name.startsWith("t") ? Mark.TEMPORARY : Mark.NONE);
    }
    return new Census(config, marks.keySet(), marks);
  }
}
