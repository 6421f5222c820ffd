package dev.dcore.sim.leaderless;

import static dev.dcore.kernel.crdt.Consistency.ALL;
import static dev.dcore.kernel.crdt.Consistency.MAJORITY;
import static dev.dcore.sim.leaderless.Trio.HASTY;
import static dev.dcore.sim.leaderless.Trio.MAP;
import static dev.dcore.sim.leaderless.Trio.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.ProtocolRange;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.membership.former.WriteOff;
import dev.dcore.kernel.internal.protocols.crdt.LeaderlessConfig;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.SimProcess;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests majorities in a cluster with a store. The tests play the store, and name members by their
/// numbers.
class VoterChangeTest {
  private static final LeaderlessConfig THREE_VOTERS = HASTY.withReplicasMin(3).withVoters(3);
  private static final ProtocolRange OF_RELEASE_07 = new ProtocolRange(1, 2);

  private Trio trio;

  @Seeds(4)
  @Tag("slow")
  @Tag("soak")
  void noAcknowledgedWriteIsMissedWhileTheVotersChangeUnderFaults(long seed) {
    assertEquals(List.of(), new ChangingVoters(seed).run());
  }

  @Test
  void learnersNeitherHelpNorHinderAMajority() {
    begin(THREE_VOTERS.withReplicasMin(7), 7);
    cutOff(1, 2);
    assertEquals(ErrorCode.UNAVAILABLE, write(3, MAJORITY).code());
    assertEquals(ErrorCode.UNAVAILABLE, write(3, Consistency.of(5)).code());
    assertEquals(Refusal.NONE, write(3, Consistency.of(3)));
    trio.heal();
    kill(1, 2, 3, 4, 5, 6, 7);
    trio.start(node(1));
    trio.start(node(2));
    trio.cluster.runFor(Duration.ofSeconds(30));

    assertEquals(Refusal.NONE, write(1, MAJORITY));
    assertEquals(ErrorCode.UNAVAILABLE, write(1, ALL).code());
  }

  @Test
  void learnersAndFormerVotersThatCrashedBeforeTheFirstUpdateDoNotBlockIt() {
    trio = new Trio(THREE_VOTERS, 7);
    trio.vote(1, node(4), node(5), node(6));
    trio.vote(1, node(1), node(2), node(3));
    kill(4, 5, 6, 7);
    trio.cluster.runFor(Duration.ofSeconds(60));

    assertEquals(Refusal.NONE, write(1, MAJORITY));
    awaitVoters(1, "n1", "n2", "n3");
  }

  @Test
  void votersThatStopStillCountAndAnyTwoAreEnough() {
    begin(THREE_VOTERS, 7);
    assertEquals(Refusal.NONE, write(7, MAJORITY));
    trio.stop(node(1));
    assertEquals(Refusal.NONE, write(7, ALL));
    trio.stop(node(2));
    assertEquals(
        "consistency majority needs 2 of 3 voters, but only 1 can be reached"
            + " (`dcore voters` lists them); nothing was written",
        write(7, MAJORITY).sentence());
    IntStream.rangeClosed(3, 7).forEach(each -> trio.stop(node(each)));

    trio.start(node(1));
    trio.start(node(3));
    awaitValue(1);
  }

  @Test
  void newVotersWaitForWhatOnlyTheOldOnesHave() {
    begin(THREE_VOTERS, 6);
    writeOnlyTo(1, 2);
    trio.vote(1, node(4), node(5), node(6));
    trio.cluster.runFor(Duration.ofSeconds(20));
    assertTrue(readFailure(4).contains("2 of 3 former voters"), () -> readFailure(4));

    trio.heal();
    awaitVoters(4, "n4", "n5", "n6");
    kill(1, 2, 3, 4);
    awaitValue(5);
  }

  @Test
  void oldVotersThatStopAtOnceWaitForTheirSuccessors() {
    begin(THREE_VOTERS, 6);
    assertEquals(Refusal.NONE, write(1, MAJORITY));
    for (int each = 4; each <= 5; each++) {
      node(each).disk().hang();
      trio.cluster.simulation().queue().in(3_000_000_000L, node(each).disk()::answer);
    }
    trio.vote(1, node(4), node(5), node(6));
    trio.stop(node(1), node(2), node(3));

    awaitValue(4);
  }

  @Test
  void aVoterWithAnEmptyDiskCountsOnlyOnceItHasCopied() {
    begin(THREE_VOTERS, 4);
    writeOnlyTo(2, 3);
    kill(3);
    node(3).disk().wipe();
    cutOff(2);
    trio.start(node(3));
    trio.cluster.runFor(Duration.ofSeconds(10));
    trio.vote(1, node(1), node(2), node(3));
    trio.cluster.runFor(Duration.ofSeconds(10));
    assertTrue(readFailure(3).contains("former voters"), () -> readFailure(3));

    trio.heal();
    awaitValue(3);
    kill(2);
    awaitValue(1);
  }

  @Test
  void aTakeoverWaitsUntilTheLostVotersAreWrittenOff() {
    begin(THREE_VOTERS, 4);
    assertEquals(Refusal.NONE, write(1, ALL));
    kill(2, 3);
    trio.vote(-7, node(1));
    trio.cluster.runFor(Duration.ofSeconds(30));
    assertTrue(readFailure(4).contains("`dcore write-off`"), () -> readFailure(4));

    for (String lost : List.of("n2", "n3")) {
      assertEquals(WriteOff.Result.DONE, trio.ask(node(1), new WriteOff(lost, null)));
    }
    awaitValue(4);
  }

  @Test
  void aMemberThatExpectsAStoreWaitsForItsVoters() {
    trio = new Trio(THREE_VOTERS, 3);
    assertEquals(
        "n1 cannot tell who counts for consistency majority, because it has not heard from the"
            + " store's voters; nothing was written",
        write(1, MAJORITY).sentence());
  }

  @Test
  void whatRelease07AcknowledgedWithoutTheVotersIsSeen() {
    trio = new Trio(THREE_VOTERS, 7);
    trio.cluster.nodes().forEach(each -> trio.restartWith(each, OF_RELEASE_07));
    trio.enrolAll();
    IntStream.rangeClosed(1, 6).forEach(each -> trio.restartWith(node(each), ProtocolRange.OURS));
    trio.vote(1, node(1), node(2), node(3));
    trio.cluster.runFor(Duration.ofSeconds(5));
    cutOff(4, 5, 6, 7);
    assertEquals(Refusal.NONE, write(7, MAJORITY));
    trio.cluster.runFor(Duration.ofSeconds(30));
    assertTrue(readFailure(1).contains("4 of 7 replicas"), () -> readFailure(1));

    trio.heal();
    trio.restartWith(node(7), ProtocolRange.OURS);
    awaitVoters(1, "n1", "n2", "n3");
    kill(3, 4, 5, 6, 7);
    awaitValue(1);
  }

  @Test
  void aMemberOfRelease07ThatJoinsAfterTheUpgradeGetsNoQuorum() {
    begin(THREE_VOTERS, 4);
    trio.restartWith(node(4), OF_RELEASE_07);

    assertEquals(ErrorCode.UNAVAILABLE, write(4, MAJORITY).code());
    assertEquals(Refusal.NONE, write(1, MAJORITY));
  }

  private void begin(LeaderlessConfig config, int members) {
    trio = new Trio(config, members);
    trio.vote(1, node(1), node(2), node(3));
    trio.enrolAll();
    IntStream.rangeClosed(1, members).forEach(each -> awaitVoters(each, "n1", "n2", "n3"));
  }

  /// Leaves these members cut off, with the only copies of a write.
  private void writeOnlyTo(int... members) {
    cutOff(members);
    assertEquals(Refusal.NONE, write(members[0], MAJORITY));
    trio.cluster.runFor(Duration.ofSeconds(30));
  }

  private void cutOff(int... members) {
    BitSet side = new BitSet();
    IntStream.of(members).forEach(each -> side.set(each - 1));
    trio.heal();
    trio.cluster.simulation().network().split(side);
  }

  private void kill(int... members) {
    IntStream.of(members).forEach(each -> node(each).kill());
  }

  private Refusal write(int member, Consistency level) {
    return trio.update(node(member), MAP, level, put("k", "v"));
  }

  private String readFailure(int member) {
    return trio.read(node(member), MAP, "k", MAJORITY).refusal().sentence();
  }

  /// Checks the first read that succeeds.
  private void awaitValue(int member) {
    trio.await(
        "a majority answers",
        () -> {
          var answer = trio.read(node(member), MAP, "k", MAJORITY);
          if (answer.ok()) {
            assertEquals(List.of("v"), Trio.values(answer.get()));
          }
          return answer.ok();
        });
  }

  private void awaitVoters(int member, String... names) {
    trio.await("the voters count", () -> trio.status(node(member)).voters().equals(List.of(names)));
  }

  private SimProcess node(int number) {
    return trio.cluster.nodes().get(number - 1);
  }
}
