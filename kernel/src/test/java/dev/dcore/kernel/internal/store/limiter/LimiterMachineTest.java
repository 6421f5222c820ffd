package dev.dcore.kernel.internal.store.limiter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.store.AppliedMachine;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.ReplicatedEntry;
import dev.dcore.kernel.internal.store.StoreVersion;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages.Command;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages.Peek;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages.Reset;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages.SetRate;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages.Status;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages.Take;
import dev.dcore.kernel.store.Companion;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class LimiterMachineTest {
  private static final long SECOND = 1_000_000_000;
  private static final Rate FIVE = new Rate(5, 10);

  private final AppliedMachine<Command, Peek, Status> machine =
      new AppliedMachine<>(
          LimiterMachine.NAME,
          new LimiterMachine(),
          LimiterMessages.COMMANDS,
          LimiterMessages.QUESTIONS,
          LimiterMessages.ANSWERS);

  private int take(double seconds, Rate declared, int permits) {
    return machine.apply(seconds, new Take("a", declared, permits, 0)).granted();
  }

  /// Applies the sweeps that a new leader proposes up to this time.
  private void sweep(long seconds) throws Exception {
    Companion leader = machine.leader();
    long now = seconds * SECOND;
    for (var due = leader.due(now, 1); !due.isEmpty(); due = leader.due(now, 1)) {
      byte[] entry = new ReplicatedEntry(now, Operation.Execute.once(due.getFirst())).encode();
      leader.applied(now, machine.state().apply(machine.state().position() + 1, entry));
    }
  }

  @Test
  void aNewLimiterGrantsItsBurstAndThenItsRate() {
    assertEquals(10, take(0, FIVE, 99));
    assertEquals(SECOND / 10, machine.apply(0.1, new Take("a", FIVE, 1, 0)).waitNanos());
    assertEquals(5, take(1, FIVE, 99));
    assertEquals(10, take(9, FIVE, 99));
  }

  /// Each spare permit may be used at any time while it is valid, so it counts in every interval
  /// that this time touches.
  @Test
  void sparePermitsStayWithinTheBound() {
    record Batch(double from, double until, int permits) {}
    Rate rate = new Rate(1_000, 300);
    SplittableRandom random = new SplittableRandom(1);
    List<Batch> batches = new ArrayList<>();
    double now = 0;
    for (int i = 0; i < 300; i++) {
      now += random.nextDouble(random.nextBoolean() ? 0.02 : 0.4);
      int permits = random.nextInt(4) == 0 ? 300 : 1;
      Status status = machine.apply(now, new Take("a", rate, permits, random.nextInt(40)));
      batches.add(new Batch(now, now, status.granted()));
      batches.add(new Batch(now, now + (double) rate.holdNanos() / SECOND, status.spare()));
      double end = now;
      for (Batch first : batches) {
        double start = Math.min(first.until, end);
        int used = batches.stream().filter(it -> it.until >= start).mapToInt(Batch::permits).sum();
        assertTrue(used <= 300 + 1_000 * (end - start) + 1e-3, () -> used + " since " + start);
      }
    }
    assertTrue(batches.stream().anyMatch(each -> each.until > each.from && each.permits > 0));
  }

  @Test
  void aLowRateHasNoSparePermits() {
    assertEquals(0, machine.apply(0, new Take("a", FIVE, 1, 5)).spare());
  }

  @Test
  void aSetRateOverridesDeclaredOnesUntilItIsReset() {
    var _ = machine.apply(0, new SetRate("a", new Rate(1, 2)));
    assertEquals(2, take(60, FIVE, 99));
    var _ = machine.apply(60, new Reset("a"));
    assertEquals(5, take(61, FIVE, 99));
  }

  @Test
  void aLargerBurstAddsNoPermitsByItself() {
    assertEquals(10, take(0, FIVE, 99));
    assertEquals(0, machine.apply(0, new SetRate("a", new Rate(5, 100))).available());
  }

  @Test
  void aDeclaredRateGivesWayOnceItIsNoLongerUsed() {
    Rate next = new Rate(1, 1);
    assertEquals(1, take(0, FIVE, 1));
    assertEquals(1, take(8, FIVE, 1));
    assertEquals(10, take(17, next, 99));
    assertEquals(1, take(19, next, 99));
  }

  @Test
  void idleLimitersLeaveNothingBehind() throws Exception {
    var _ = machine.apply(0, new SetRate("kept", FIVE));
    sweep(2);
    long held = machine.state().reader().heldBytes();
    for (int i = 0; i < 2_000; i++) {
      var _ = machine.apply(2, new Take("customer-" + i, FIVE, 1, 0));
    }
    var _ = machine.apply(2, new SetRate("customer-0", FIVE));
    var _ = machine.apply(2, new Reset("customer-0"));
    sweep(5);
    assertEquals(held, machine.state().reader().heldBytes());
    assertEquals(Companion.NEVER, machine.leader().deadlineNanos());
    assertTrue(machine.apply(5, new Take("kept", Rate.NONE, 1, 0)).isSet());
  }

  @Test
  void aSweepKeepsABucketThatIsNotFull() throws Exception {
    assertEquals(1, take(0, FIVE, 1));
    assertEquals(10, take(2, FIVE, 99));
    sweep(3);
    assertEquals(5, take(3, FIVE, 99));
  }

  @Test
  void aRestoreKeepsTheBucketsOfTheBackup() {
    assertEquals(4, take(0, FIVE, 4));
    machine.state().beginEra(1_000, new TreeMap<>());
    assertEquals(10, machine.apply(0, new Take("unknown", FIVE, 99, 0)).granted());
    assertEquals(6, take(0, FIVE, 99));
  }

  /// The leader logs the time only while it awaits one.
  @Test
  void theLeaderAwaitsTheRefillOfASetRate() throws Exception {
    var _ = machine.apply(0, new SetRate("a", new Rate(0.001, 1)));
    sweep(3);
    assertEquals(Companion.NEVER, machine.leader().deadlineNanos());
    assertEquals(1, take(3, Rate.NONE, 1));
    assertEquals(1_005 * SECOND, machine.leader().deadlineNanos());
  }

  @Test
  void commandsAreRefusedUntilAllReplicasKnowThem() {
    Take take = new Take("a", FIVE, 1, 0);
    machine.allow(StoreVersion.LIMITERS - 1);
    assertEquals(LimiterMachine.TOO_OLD, machine.refusal(take, Long.MAX_VALUE));
    machine.allow(StoreVersion.LIMITERS);
    assertEquals("", machine.refusal(take, Long.MAX_VALUE));
  }

  @Test
  void invalidCommandsAreRefused() {
    machine.allow(StoreVersion.LIMITERS);
    for (Command each :
        List.of(
            new Take("", FIVE, 1, 0),
            new Take("a", FIVE, -1, 0),
            new Take("a", FIVE, 1, -1),
            new Take("a", new Rate(Double.NaN, 1), 1, 0),
            new SetRate("a", Rate.NONE),
            new SetRate("a", new Rate(1, 0)),
            new SetRate("a", new Rate(1e-9, 1)),
            new LimiterMessages.Sweep())) {
      assertTrue(machine.refusal(each, Long.MAX_VALUE).length() > 0, each::toString);
    }
  }

  @Test
  void aFullStoreRefusesOnlyNewLimiters() {
    machine.allow(StoreVersion.LIMITERS);
    assertEquals(1, take(0, FIVE, 1));
    assertEquals("", machine.refusal(new Take("a", FIVE, 1, 0), 1));
    assertTrue(machine.refusal(new Take("b", FIVE, 1, 0), 1).contains("no room"));
  }

  @Test
  void aStoreWithoutRoomForJobsHasRoomForLimiters() {
    machine.allow(StoreVersion.LIMITERS);
    for (int i = 0; i < 100; i++) {
      var _ = machine.apply(0, new Take("customer-" + i, FIVE, 1, 0));
    }
    long capacity = machine.state().reader().heldBytes() * 10 / 9;
    assertEquals("", machine.refusal(new Take("b", FIVE, 1, 0), capacity));
  }

  @Test
  void theStoredFormatsKeepTheirBytes() {
    byte[] take = LimiterMessages.COMMANDS.encode(new Take("a", FIVE, 2, 3));
    byte[] record = Limiter.CODEC.encode(new Limiter(new Bucket(FIVE, 1, 2), true, 3, 4));
    assertEquals("010a0161120b090000000000001440100a18022003", HexFormat.of().formatHex(take));
    assertEquals(
        "0a180a0b090000000000001440100a11000000000000f03f1802100118032004",
        HexFormat.of().formatHex(record));
  }
}
