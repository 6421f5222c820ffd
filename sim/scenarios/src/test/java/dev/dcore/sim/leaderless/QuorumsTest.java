package dev.dcore.sim.leaderless;

import static dev.dcore.kernel.crdt.Consistency.ALL;
import static dev.dcore.kernel.crdt.Consistency.MAJORITY;
import static dev.dcore.kernel.crdt.Consistency.ONE;
import static dev.dcore.sim.leaderless.Trio.MAP;
import static dev.dcore.sim.leaderless.Trio.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.protocols.crdt.LeaderlessConfig;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests which members a quorum counts and contacts, and the order in which updates take effect.
class QuorumsTest {
  private static final LeaderlessConfig DEFAULT = LeaderlessConfig.DEFAULT;

  @Test
  void anUpdateWaitsOnlyForEarlierOnesOfItsKeyOrItsCaller() {
    record Call(String name, String key, Consistency level, long caller, int seconds) {}
    Trio trio = Trio.enrolled(DEFAULT);
    trio.isolate(trio.n3);
    List<String> answers = new ArrayList<>();

    for (Call call :
        List.of(
            new Call("stuck", "a", ALL, 1, 2),
            new Call("overdue", "a", MAJORITY, 2, 1),
            new Call("same key", "a", ONE, 3, 1),
            new Call("same caller", "b", ONE, 3, 1),
            new Call("unrelated", "c", ONE, 4, 1))) {
      long nanos = Duration.ofSeconds(call.seconds).toNanos();
      trio.n1.ask(
          new Questions.Update(MAP, List.of(put(call.key, "v")), call.level, nanos, call.caller, 0),
          answer ->
              answers.add(answer.ok() ? call.name : call.name + " " + answer.refusal().code()));
    }
    trio.cluster.runFor(Duration.ofSeconds(3));

    assertEquals(
        List.of("unrelated", "stuck UNAVAILABLE", "overdue UNAVAILABLE", "same key", "same caller"),
        answers);
  }

  @Test
  void aMajorityCountsMembersThatDiedBeforeTheFirstUpdateUntilTheyAreForgotten() {
    Trio trio = new Trio(DEFAULT);
    trio.isolate(trio.n1);
    trio.cluster.runFor(Duration.ofSeconds(60));
    Refusal refusal = trio.update(trio.n1, MAP, MAJORITY, put("k", "v"));
    assertTrue(refusal.sentence().contains("needs 2 of 3 replicas"), refusal.sentence());
    assertTrue(refusal.sentence().contains("dcore write-off"), refusal.sentence());

    assertEquals(Refusal.NONE, trio.update(trio.n2, MAP, MAJORITY, put("k", "v")));
    assertEquals(List.of("n1", "n2", "n3"), CrdtCluster.roster(trio.status(trio.n2)));
    assertTrue(trio.ask(trio.n2, new Questions.Forget("n1")).get());
    assertFalse(trio.ask(trio.n2, new Questions.Forget("n1")).get());
    trio.restart(trio.n3);
    trio.cluster.runFor(Duration.ofSeconds(5));
    assertEquals(Refusal.NONE, trio.update(trio.n3, MAP, ALL, put("k", "w")));
  }

  @Test
  void aWaitingCallAsksAMemberThatReturns() {
    Trio trio = Trio.enrolled(DEFAULT);
    trio.n3.kill();
    trio.cluster.runFor(Duration.ofSeconds(60));
    trio.n2.kill();
    List<Boolean> answers = new ArrayList<>();
    trio.n1.ask(
        new Questions.Update(MAP, List.of(put("k", "v")), MAJORITY, 5 * Trio.TIMEOUT_NANOS),
        answer -> answers.add(answer.ok()));
    trio.start(trio.n3);
    trio.await("the call ends", () -> !answers.isEmpty());
    assertEquals(List.of(true), answers);
  }
}
