package dev.dcore.kernel.internal.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the conditions for committing a write: a majority, plus the quorum policy.
final class QuorumTest {
  /// The tags of voters 1 to 5.
  private static final List<Map<String, String>> TAGS =
      List.of(
          Map.of("zone", "a", "role", "db"),
          Map.of("zone", "a", "weight", "3"),
          Map.of("zone", "a"),
          Map.of("zone", "b", "role", "archive"),
          Map.of("weight", "many"));

  @ParameterizedTest
  @CsvSource({
    "none, 50",
    "zones=2, 40",
    "zones=3, 0",
    "'roles=db,archive', 40",
    "roles=web, 0",
    "weight=2, 40",
    "weight=5, 30",
    "weight=8, 0",
    "zones=2 weight=7, 10"
  })
  void anEntryIsCommittedWhenVotersThatHaveItMeetThePolicy(String policy, long reached) {
    List<NodeId> voters = List.of(id(1), id(2), id(3), id(4), id(5));
    long[] match = {50, 30, 20, 40, 10};

    assertEquals(
        reached,
        QuorumPolicy.parse(policy)
            .highestIndexMet(voters, id -> match[(int) id.low() - 1], id -> tags((int) id.low())));
  }

  @ParameterizedTest
  @CsvSource({
    "'none', n1 n2, '3 of 5 voters are alive, and a majority is 3', true",
    "'none', n1 n2 n3, '2 of 5 voters are alive, and a majority is 3', false",
    "'none', zone=a, '2 of 5 voters are alive, and a majority is 3', false",
    "zones=2, n4, 'the policy requires voters in 2 zones,"
        + " and the live voters are in zone a', false",
    "zones=2, Zone=B, 'the policy requires voters in 2 zones,"
        + " and the live voters are in zone a', false",
    "roles=db, n1, 'the policy requires a voter with the role db, and none is alive', false",
    "weight=5, n2, 'the policy requires a weight of 5, and the live voters have 4', false"
  })
  void aLossIsReportedWithTheUnmetCondition(
      String policy, String lost, String why, boolean writes) {
    Quorum then = quorum(policy).without(List.of(lost.split(" ")));

    assertEquals(why, writes ? then.majority() : then.obstacle());
    assertEquals(writes, then.writes());
  }

  @Test
  void theErrorForAnUnknownVoterListsTheValidNames() {
    Exception wrong =
        assertThrows(
            IllegalArgumentException.class, () -> quorum("none").without(List.of("zone=c")));

    assertEquals(
        "no voter matches \"zone=c\"; choose from: n1, n2, n3, n4, n5,"
            + " role=archive, role=db, weight=3,"
            + " weight=many, zone=a, zone=b",
        wrong.getMessage());
  }

  /// Only the new voters will hold the data after the change.
  @Test
  void whileVotersChangeThePolicyLooksAtTheNewOnes() {
    Configuration joint =
        new Configuration(List.of(id(1), id(2), id(4)), List.of(id(1), id(2), id(3)))
            .with(QuorumPolicy.parse("zones=2"));

    assertFalse(new Quorum(joint, voters()).writes());
  }

  @ParameterizedTest
  @CsvSource({"zones", "zones=0", "zones=16", "zones=-1", "roles=", "'roles=a,'", "x=1", "''"})
  void aPolicyThatMakesNoSenseIsRefused(String text) {
    assertThrows(IllegalArgumentException.class, () -> QuorumPolicy.parse(text));
  }

  @Test
  void aPolicyIsReadAsItIsWritten() {
    QuorumPolicy policy = QuorumPolicy.parse(" Zones=2  role=db,archive weight=5 ");

    assertEquals("zones=2 roles=archive,db weight=5", policy.toString());
    Configuration stored = Configuration.of(List.of(id(1))).with(policy);
    assertEquals(stored, Configuration.decode(stored.encode()));
  }

  private static Quorum quorum(String policy) {
    return new Quorum(
        Configuration.of(voters().stream().map(Quorum.Voter::id).toList())
            .with(QuorumPolicy.parse(policy)),
        voters());
  }

  private static List<Quorum.Voter> voters() {
    List<Quorum.Voter> voters = new ArrayList<>();
    for (int i = 1; i <= TAGS.size(); i++) {
      voters.add(new Quorum.Voter(id(i), "n" + i, tags(i), true));
    }
    return voters;
  }

  private static Metadata tags(int number) {
    return Metadata.of(TAGS.get(number - 1));
  }

  private static NodeId id(int number) {
    return new NodeId(1, number);
  }
}
