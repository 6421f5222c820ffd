package dev.dcore.sim.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.protocols.crdt.Change;
import dev.dcore.kernel.internal.protocols.crdt.Leaderless;
import dev.dcore.kernel.internal.protocols.crdt.Limits;
import dev.dcore.kernel.internal.protocols.crdt.ObjectId;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Read;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Update;
import dev.dcore.sim.runtime.SimProcess;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Tests values with a time to live.
class ExpiryTest {
  private static final long TTL_MILLIS = 10_000;

  private final Trio trio = Trio.enrolled(Trio.HASTY);

  @Test
  void aRenewalWinsOverAConcurrentExpiry() {
    put(trio.n1, "k", "old");
    trio.settle();
    trio.isolate(trio.n3);
    pass(8);
    put(trio.n1, "k", "renewed");
    pass(3);
    assertEquals(List.of(), trio.values(trio.n3, "k"));

    trio.heal();
    trio.settle();
    assertEverywhere("k", List.of("renewed"));
  }

  @Test
  void wallClocksDoNotMatterWhileMembersRun() {
    trio.n1.clock().wallAhead(-Duration.ofDays(1).toMillis());
    trio.n2.clock().wallAhead(Duration.ofDays(1).toMillis());
    put(trio.n1, "k", "v");
    pass(9);
    assertEverywhere("k", List.of("v"));
    pass(2);
    assertEverywhere("k", List.of());
  }

  @Test
  void aRestartWithAFastWallClockHidesAValueOnlyThereAndUntilTheClockIsFixed() {
    put(trio.n1, "k", "v");
    pass(1);
    trio.n3.clock().wallAhead(Duration.ofHours(2).toMillis());
    trio.restart(trio.n3);
    pass(3);
    assertEquals(List.of(), trio.values(trio.n3, "k"));
    assertEquals(List.of("v"), trio.values(trio.n1, "k"));
    assertEquals(1, siblingsAtMajority(trio.n3));

    trio.n3.clock().wallAhead(0);
    trio.restart(trio.n3);
    assertEverywhere("k", List.of("v"));
  }

  @Test
  void aWritersSlowWallClockExpiresNothingWhenOthersRestart() {
    trio.n1.clock().wallAhead(-Duration.ofHours(2).toMillis());
    trio.restart(trio.n1);
    put(trio.n1, "k", "v");
    pass(1);
    trio.cluster.nodes().forEach(trio::restart);
    assertEverywhere("k", List.of("v"));
  }

  @Test
  void aWritersCorrectedClockExpiresNothingThroughAMemberThatCopiesFromIt() {
    trio.n2.kill();
    trio.n3.kill();
    trio.n1.clock().wallAhead(-Duration.ofHours(2).toMillis());
    trio.restart(trio.n1);
    put(trio.n1, "k", "v");
    trio.n1.clock().wallAhead(0);
    trio.restart(trio.n1);
    trio.start(trio.n2);
    pass(2);

    assertEquals(1, siblingsAtMajority(trio.n2));
    trio.restart(trio.n2);
    pass(1);
    assertEquals(1, siblingsAtMajority(trio.n1));
  }

  @Test
  void whatExpiredDuringAnOutageStaysGoneForQuorumsAndNewMembers() {
    put(trio.n1, "k", "v");
    pass(1);
    trio.cluster.nodes().forEach(SimProcess::losePower);
    pass(60);
    trio.cluster.nodes().forEach(trio::start);
    SimProcess added = trio.cluster.simulation().add("simulated", "n4", List.of("n1"));
    added.services(List.of(host -> new Leaderless(host, trio.config)));
    added.start();
    pass(4);
    assertEquals(List.of(), trio.values(added, "k"));
    assertEquals(0, siblingsAtMajority(trio.n2));
  }

  @Test
  void frequentRestartsDoNotKeepAHiddenValueForEver() {
    long empty = trio.status(trio.n1).bytes();
    var update =
        new Update(
            Trio.MAP,
            List.of(Trio.put("k", "v".repeat(9_000))),
            Consistency.ONE,
            0,
            Update.ANYONE,
            150_000);
    trio.n2.kill();
    trio.n3.kill();
    assertEquals(Refusal.NONE, trio.ask(trio.n1, update).refusal());
    for (int i = 0; i < 6; i++) {
      trio.restart(trio.n1);
      pass(70);
    }
    assertTrue(trio.status(trio.n1).bytes() < empty + 9_000);
  }

  private int siblingsAtMajority(SimProcess node) {
    long timeout = Duration.ofSeconds(1).toNanos();
    var read = new Read(Trio.MAP, Bytes.utf8("k"), Consistency.MAJORITY, timeout);
    return trio.ask(node, read).get().siblings().size();
  }

  @Test
  void aRestartDoesNotRenewAValue() {
    put(trio.n1, "k", "v");
    pass(6);
    trio.cluster.nodes().forEach(SimProcess::losePower);
    trio.cluster.nodes().forEach(trio::start);
    assertEverywhere("k", List.of("v"));
    pass(4);
    assertEverywhere("k", List.of());
  }

  @Test
  void replacingEveryMemberNeitherProlongsNorShortensAValue() {
    put(trio.n1, "k", "v");
    pass(1);
    trio.n2.kill();
    trio.n3.kill();
    SimProcess holder = trio.n1;
    for (int i = 0; i < 3; i++) {
      SimProcess next =
          trio.cluster.simulation().add("simulated", "n" + (4 + i), List.of(holder.name()));
      next.services(List.of(host -> new Leaderless(host, trio.config)));
      next.clock().wallAhead(Duration.ofDays(i - 1).toMillis());
      next.start();
      trio.cluster.runFor(Duration.ofMillis(2_900));
      assertEquals(List.of("v"), trio.values(next, "k"), next.name());
      holder.kill();
      holder = next;
    }
    pass(1);
    assertEquals(List.of(), trio.values(holder, "k"));
  }

  @Test
  void aRestartWithASlowWallClockKeepsTheAgeOfACopy() {
    trio.n3.losePower();
    put(trio.n1, "k", "v");
    pass(6);
    trio.n3.start();
    pass(2);
    trio.isolate(trio.n3);
    trio.n3.clock().wallAhead(-Duration.ofDays(1).toMillis());
    trio.restart(trio.n3);
    assertEquals(List.of("v"), trio.values(trio.n3, "k"));
    pass(5);
    assertEquals(List.of(), trio.values(trio.n3, "k"));
  }

  @Test
  void whatExpiredWhileAMemberWasDownIsGoneBeforeItsFirstRead() {
    long entries = trio.status(trio.n3).entries();
    for (String batch : List.of("a", "b")) {
      List<Change> puts = IntStream.range(0, 600).mapToObj(i -> Trio.put(batch + i, "v")).toList();
      assertEquals(Refusal.NONE, write(trio.n1, Trio.MAP, puts));
    }
    trio.settle();
    trio.isolate(trio.n3);
    put(trio.n3, "unsent", "v");
    trio.n3.losePower();
    pass(11);

    trio.n3.start();
    assertEquals(List.of(), trio.values(trio.n3, "unsent"));
    trio.heal();
    trio.settle();
    trio.cluster.nodes().forEach(node -> assertEquals(entries, trio.status(node).entries()));
  }

  @Test
  void aDeadlineCountsTowardTheMemoryLimitUntilItPasses() {
    long empty = trio.status(trio.n2).bytes();
    put(trio.n1, "k", "old");
    put(trio.n1, "k", "renewed");
    pass(1);
    long counted = trio.status(trio.n2).bytes() - empty;
    assertTrue(counted > 2 * Limits.ROW_OVERHEAD_BYTES, "counted only " + counted);
    pass(10);
    trio.settle();
    assertEquals(empty, trio.status(trio.n2).bytes());
  }

  @Test
  void onlySetsAndMapsExpire() {
    Refusal refusal = write(trio.n1, Trio.COUNTER, List.of(new Change.Add(1)));
    assertEquals(ErrorCode.INVALID_ARGUMENT, refusal.code());
  }

  private void put(SimProcess node, String key, String value) {
    assertEquals(Refusal.NONE, write(node, Trio.MAP, List.of(Trio.put(key, value))));
  }

  private Refusal write(SimProcess node, ObjectId object, List<Change> changes) {
    var update = new Update(object, changes, Consistency.ONE, 0, Update.ANYONE, TTL_MILLIS);
    return trio.ask(node, update).refusal();
  }

  private void pass(int seconds) {
    trio.cluster.runFor(Duration.ofSeconds(seconds));
  }

  private void assertEverywhere(String key, List<String> values) {
    trio.cluster.nodes().forEach(node -> assertEquals(values, trio.values(node, key), node.name()));
  }
}
