package dev.dcore.sim.leaderless;

import static dev.dcore.kernel.crdt.Consistency.ALL;
import static dev.dcore.kernel.crdt.Consistency.MAJORITY;
import static dev.dcore.sim.leaderless.Trio.HASTY;
import static dev.dcore.sim.leaderless.Trio.MAP;
import static dev.dcore.sim.leaderless.Trio.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.Temporary;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.internal.membership.Flag;
import dev.dcore.kernel.internal.membership.former.Fate;
import dev.dcore.kernel.internal.protocols.crdt.Leaderless;
import dev.dcore.kernel.internal.protocols.crdt.LeaderlessConfig;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.sim.runtime.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which members count in a cluster without a store. A layout has one letter for each member:
/// `L` for lasting, `T` for temporary, `W` for without a replica, and `-` for no mark.
class WhoCountsTest {
  private static final LeaderlessConfig THREE = HASTY.withReplicasMin(3);
  private static final Duration GRACE = Duration.ofSeconds(5);

  /// Long enough for a verdict, the grace period and the time in which a judgement settles.
  private static final Duration WRITE_OFF = Duration.ofSeconds(45);

  @ParameterizedTest
  @ValueSource(strings = {"---TTTT", "LLL----", "---WWWW"})
  void membersThatStopHandNothingToThoseThatDoNotCount(String layout) {
    Trio trio = enrolled(THREE, layout);
    trio.stop(trio.n1);
    trio.stop(trio.n2);
    trio.stop(trio.n3);

    assertEquals(
        "consistency majority needs 2 of 3 replicas that count, but only 0 can be reached"
            + " (`dcore write-off` stops counting a member that is permanently lost);"
            + " nothing was written",
        write(trio, 3, MAJORITY).sentence());
    assertTrue(roster(trio, 3).containsAll(List.of("n2", "n3")));
  }

  @Test
  void aMajorityNeedsOnlyMembersThatCountEvenIfTheMinimumIncludesTheOthers() {
    Trio trio = enrolled(THREE.withReplicasMin(7), "---TTTT");
    from(trio, 2).forEach(SimProcess::kill);

    assertEquals(Refusal.NONE, write(trio, 0, MAJORITY));
    assertEquals(ErrorCode.UNAVAILABLE, write(trio, 0, ALL).code());
  }

  /// Such a member accepts any four of the seven as a majority, which need not include n1 or n2.
  @Test
  void aMemberThatIgnoresMarksMakesTheOthersWaitForAMajorityOfAll() {
    Trio trio = whoseLastMemberIgnoresMarks();

    trio.cluster.nodes().subList(2, 6).forEach(SimProcess::kill);
    String refusal = write(trio, 0, MAJORITY).sentence();
    assertTrue(refusal.contains("needs 4 of 7 replicas"), refusal);
  }

  @Test
  void aMemberThatIgnoresMarksDoesSoBehindAPartitionUntilItIsUpgraded() {
    Trio trio = whoseLastMemberIgnoresMarks();

    cutOff(trio, 3);
    trio.cluster.simulation().runFor(Duration.ofMinutes(1).toNanos());
    String refusal = write(trio, 0, MAJORITY).sentence();
    assertTrue(refusal.contains("needs 4 of 7 replicas"), refusal);

    trio.heal();
    SimProcess n7 = trio.cluster.nodes().getLast();
    n7.services(List.of(host -> new Leaderless(host, THREE)));
    trio.restart(n7);
    trio.cluster.simulation().runFor(Duration.ofMinutes(2).toNanos());
    assertEquals(Refusal.NONE, write(trio, 0, ALL));
    cutOff(trio, 3);
    assertEquals(Refusal.NONE, write(trio, 0, MAJORITY));
  }

  @Test
  void unmarkedMembersCountUntilTheLastServerIsMarked() {
    Trio trio = enrolled(THREE, "LL-----");
    cutOff(trio, 3);
    assertEquals(Refusal.NONE, write(trio, 3, MAJORITY));
    trio.heal();
    trio.stop(trio.n3);
    trio.restartWith(trio.n3, tags('L'));
    trio.await("n3 is back", () -> roster(trio, 3).size() == 7);
    trio.settle();

    cutOff(trio, 3);
    assertEquals(ErrorCode.UNAVAILABLE, write(trio, 3, MAJORITY).code());
    assertEquals(Refusal.NONE, write(trio, 0, MAJORITY));
  }

  @Test
  void theRosterRemembersMarksThatTheMemberListHasLost() {
    Trio trio = enrolled(THREE, "LLL----");
    restartWithoutMemberLists(trio, 3);

    assertTrue(write(trio, 3, MAJORITY).sentence().contains("2 of 3 replicas that count"));
  }

  @Test
  void aLastingMemberThatIsForgottenAfterItsHandOverDoesNotMakeTheUnmarkedCount() {
    Trio trio = enrolled(THREE, "LLL---");
    trio.stop(trio.n3);
    SimProcess busy = trio.cluster.nodes().getLast();
    for (int i = 0; i < 140; i++) {
      trio.restart(busy);
      trio.put(busy, "padding", "" + i);
    }
    trio.await("n3 is forgotten", () -> trio.status(trio.n1).writers() < 20);
    restartWithoutMemberLists(trio, 3);

    assertTrue(write(trio, 3, MAJORITY).sentence().contains("2 of 3 replicas that count"));
  }

  @Test
  void temporaryMembersCountIfThereAreNoOthers() {
    assertEquals(Refusal.NONE, write(marked(THREE, "TTT"), 0, MAJORITY));
  }

  @Test
  void membersThatStoppedBeforeTheFirstUpdateStillCount() {
    Trio trio = marked(THREE, "LLL---");
    trio.stop(trio.n1, trio.n2, trio.n3);

    assertEquals(ErrorCode.UNAVAILABLE, write(trio, 3, MAJORITY).code());
  }

  @Test
  void aNumberThatOverlapsAMajorityOfAllAlsoOverlapsThoseThatCount() {
    Trio trio = enrolled(THREE, "---TTTT");
    cutOff(trio, 3);

    assertEquals(Refusal.NONE, write(trio, 3, Consistency.of(3)));
    assertEquals(ErrorCode.UNAVAILABLE, write(trio, 3, Consistency.of(4)).code());
  }

  @Test
  void lastingMembersThatAreStillEmptyDoNotAnswerForTheCluster() {
    Trio trio = marked(THREE, "---LLL");
    cutOff(trio, 3);
    trio.put(trio.n1, "k", "v");
    trio.cluster.simulation().queue().in(Duration.ofMillis(300).toNanos(), trio::heal);

    assertEquals(
        List.of("v"), Trio.values(trio.read(from(trio, 3).getFirst(), MAP, "k", MAJORITY).get()));
  }

  @Test
  void allLastingMembersCanBeReplacedAtOnce() {
    Trio trio = enrolled(THREE, "LLLLLL-T");
    assertEquals(Refusal.NONE, write(trio, 7, MAJORITY));
    trio.stop(trio.n1, trio.n2, trio.n3);
    from(trio, 5).forEach(SimProcess::kill);

    assertEquals(
        List.of("v"), Trio.values(trio.read(from(trio, 3).getFirst(), MAP, "k", MAJORITY).get()));
  }

  @Test
  void updatesOfTemporaryMembersSurviveAPartitionThatOutlastsTheirGrace() {
    Trio trio = enrolled(THREE, "---TTTT");
    cutOff(trio, 3);
    assertEquals(ErrorCode.UNAVAILABLE, write(trio, 3, MAJORITY).code());
    trio.put(from(trio, 3).getFirst(), "offline", "1");
    trio.cluster.runFor(WRITE_OFF);
    assertEquals(List.of("n1", "n2", "n3"), roster(trio, 0));
    assertEquals(Refusal.NONE, write(trio, 0, ALL));
    trio.addWriters();
    trio.cluster.runFor(Duration.ofSeconds(15));

    trio.heal();
    trio.await("all are back", () -> roster(trio, 0).size() == 7);
    trio.settle();
    assertEquals(List.of("1"), trio.values(trio.n1, "offline"));
    assertFalse(trio.cluster.lately().toString().contains("forgotten-while-away"));
    trio.retireAllWriters();
  }

  @Test
  void aClusterOfTemporaryMembersWritesOffItsMinorityAndTakesItBack() {
    Trio trio = enrolled(HASTY, "TTTTT");
    cutOff(trio, 3);
    trio.cluster.runFor(WRITE_OFF);
    assertEquals(Refusal.NONE, write(trio, 0, ALL));
    assertEquals(ErrorCode.UNAVAILABLE, write(trio, 3, MAJORITY).code());

    trio.heal();
    trio.await("all are back", () -> roster(trio, 0).size() == 5 && write(trio, 3, ALL).isEmpty());
  }

  @Test
  void aTemporaryMemberThatHasHandedOverIsForgottenAfterItsGrace() {
    Trio trio = enrolled(THREE, "---T");
    trio.stop(from(trio, 3).getFirst());
    trio.cluster.runFor(WRITE_OFF);

    assertTrue(trio.ask(trio.n1, new Questions.Identify("n4")).isEmpty());
  }

  @Test
  void anUpdateIsNotAcknowledgedIfItsWriterWasRetiredOnTheWay() {
    Trio trio = enrolled(THREE, "---T");
    SimProcess n4 = trio.cluster.nodes().getLast();
    List<Refusal> answers = new ArrayList<>();
    n4.disk().hang();
    n4.ask(
        new Questions.Update(
            MAP, List.of(put("k", "v")), MAJORITY, Duration.ofSeconds(100).toNanos()),
        answer -> answers.add(answer.refusal()));
    trio.cluster.runFor(Duration.ofMillis(50));
    cutOff(trio, 3);
    trio.await("n4 is forgotten", () -> trio.ask(trio.n1, new Questions.Forget("n4")).ok());
    trio.addWriters();
    trio.cluster.runFor(Duration.ofSeconds(15));

    n4.disk().answer();
    trio.heal();
    trio.await("the update ends", () -> !answers.isEmpty());
    trio.settle();
    assertEquals(List.of(), trio.values(trio.n1, "k"));
    assertEquals(ErrorCode.INDETERMINATE, answers.getFirst().code());
  }

  @Test
  void aRetirementThatCollectsAnUpdateInFlightDoesNotFailIt() {
    Trio trio = enrolled(THREE, "---T");
    List<Refusal> answers = new ArrayList<>();
    trio.n1.pause();
    trio.addWriters();
    trio.n1.resume();
    trio.cluster.runFor(Duration.ofMillis(100));
    for (int i = 0; i < 2_000; i++) {
      for (SimProcess node : List.of(trio.n1, trio.cluster.nodes().getLast())) {
        node.ask(
            new Questions.Update(MAP, List.of(put("k", "v")), MAJORITY, Trio.TIMEOUT_NANOS),
            answer -> answers.add(answer.refusal()));
      }
      trio.cluster.runFor(Duration.ofMillis(2));
    }
    trio.await("all are answered", () -> answers.size() == 4_000);

    assertTrue(trio.status(trio.n1).writers() <= 4, "no writer was retired");
    assertEquals(List.of(Refusal.NONE), answers.stream().distinct().toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"---TWWW", "LLLT---"})
  void crashedMembersThatDoNotCountBlockNoWriteOff(String layout) {
    Trio trio = marked(THREE, layout);
    from(trio, 3).forEach(SimProcess::kill);
    trio.cluster.runFor(WRITE_OFF);

    assertEquals(Fate.Kind.WRITTEN_OFF, fate(trio, trio.n1, "n4"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"---TTTT", "LLL---T"})
  void membersThatDoNotCountWriteNobodyOff(String layout) {
    Trio trio = marked(THREE, layout);
    trio.stop(trio.n1, trio.n2, trio.n3);
    trio.cluster.nodes().getLast().kill();
    trio.cluster.runFor(WRITE_OFF);

    assertEquals(Fate.Kind.ABSENT, fate(trio, from(trio, 3).getFirst(), "n7"));
  }

  /// Starts a cluster that has no data yet.
  private static Trio marked(LeaderlessConfig config, String layout) {
    Trio trio = new Trio(config, layout.length());
    for (SimProcess node : trio.cluster.nodes()) {
      trio.restartWith(node, tags(layout.charAt(node.index())));
    }
    return trio;
  }

  private static Trio enrolled(LeaderlessConfig config, String layout) {
    return marked(config, layout).enrolAll();
  }

  private static Metadata tags(char letter) {
    Metadata none = Metadata.of(Map.of());
    return switch (letter) {
      case 'L' -> Flag.LASTING.mark(none);
      case 'T' -> Temporary.mark(none, GRACE);
      case 'W' -> Flag.WITHOUT_REPLICA.mark(none);
      default -> none;
    };
  }

  private static List<SimProcess> from(Trio trio, int index) {
    return trio.cluster.nodes().subList(index, trio.cluster.nodes().size());
  }

  /// Cuts the first members off from the rest.
  private static Trio whoseLastMemberIgnoresMarks() {
    Trio trio = marked(THREE, "LLL----");
    SimProcess n7 = trio.cluster.nodes().getLast();
    n7.services(List.of(host -> new Leaderless(Forged.reportingNoMarks(host), THREE)));
    trio.restart(n7);
    trio.enrolAll();
    assertEquals(Refusal.NONE, write(trio, 0, ALL));
    return trio;
  }

  private static void cutOff(Trio trio, int members) {
    BitSet side = new BitSet();
    side.set(0, members);
    trio.cluster.simulation().network().split(side);
  }

  /// Stops all members, and starts those from this index on as if they had reaped the others.
  private static void restartWithoutMemberLists(Trio trio, int index) {
    trio.cluster.nodes().stream().filter(SimProcess::running).forEach(SimProcess::kill);
    for (SimProcess node : from(trio, index)) {
      Map<String, byte[]> image = new TreeMap<>(node.disk().image());
      assertTrue(image.keySet().removeIf(file -> file.contains("members")), image::toString);
      node.disk().load(image);
      trio.start(node);
    }
  }

  private static Refusal write(Trio trio, int index, Consistency level) {
    return trio.update(trio.cluster.nodes().get(index), MAP, level, put("k", "v"));
  }

  private static List<String> roster(Trio trio, int index) {
    return CrdtCluster.roster(trio.status(trio.cluster.nodes().get(index)));
  }

  private static Fate.Kind fate(Trio trio, SimProcess judge, String name) {
    return trio.ask(judge, new Fate.Ask(Set.of(name))).values().iterator().next().kind();
  }
}
