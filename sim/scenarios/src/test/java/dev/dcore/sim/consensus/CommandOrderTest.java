package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.raft.RaftConfig;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.store.KvSwap;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.client.ClientCall;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.SessionId;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.sim.runtime.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Checks that the commands of one node take effect in submission order.
final class CommandOrderTest {
  private static final byte[] KEY = Bytes.utf8("key");
  private static final KvOp.Put PUT = new KvOp.Put(KEY, KEY);
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();

  /// Limits a leader's backlog to two large values.
  static final RaftConfig TIGHT =
      new RaftConfig(500_000_000, 100_000_000, 256 << 10, 16, 2 << 20, 1 << 20, 16L << 20);

  private SimulatedGroup group = groupWith(StoreLimits.DEFAULT);

  /// The revisions of the acknowledged writes, keyed by call number.
  private final SortedMap<Integer, Long> revisions = new TreeMap<>();

  private final SortedMap<Integer, Outcome> outcomes = new TreeMap<>();

  private int calls;

  private static SimulatedGroup groupWith(StoreLimits limits) {
    return new SimulatedGroup(
        5, 3, 3, _ -> new KvMachine(limits), voters -> GroupConfig.of(voters).withRaft(TIGHT));
  }

  private void start() {
    group.startAll();
    group.runFor(3);
  }

  @Test
  void whenTheLeaderIsCutOff() {
    start();
    SimProcess follower = follower();
    stream(follower, 10);
    BitSet cutOff = new BitSet();
    cutOff.set(group.voters().indexOf(group.leader()));
    group.simulation.network().split(cutOff);
    stream(follower, 100);

    assertInOrder(110);
  }

  @Test
  void whenTheLeaderOfAMemberWithoutAReplicaIsCutOff() {
    start();
    SimProcess member = group.client();
    group.runFor(1);
    stream(member, 10);
    BitSet cutOff = new BitSet();
    cutOff.set(group.voters().indexOf(group.leader()));
    group.simulation.network().split(cutOff);
    stream(member, 200);
    group.runFor(3);

    assertInOrder(210);
  }

  @Test
  void whenAFullLeaderHasRoomOnlyForTheSmallOnes() {
    start();
    SimProcess follower = follower();
    for (int i = 0; i < 6; i++) {
      submit(follower, new KvOp.Put(KEY, new byte[400 << 10]));
      submit(follower, PUT);
    }
    group.runFor(1);

    assertInOrder(12);
  }

  @Test
  void whenSomeAreRefusedTheOthersDoNotWaitForATimer() {
    start();
    for (int i = 0; i < 100; i++) {
      submit(group.leader(), i % 2 == 0 ? new KvOp.Put(new byte[2_000], KEY) : PUT);
    }
    group.simulation.runFor(Duration.ofMillis(60).toNanos());

    assertInOrder(50);
  }

  @Test
  void aLeaderTakesACommandOnlyAfterItsPredecessor() {
    start();
    var opened = (ClientReply.Written) call(new ClientCall.Write(new Operation.OpenSession(1)));
    SessionId session = ((Applied.Opened) opened.applied()).session();
    byte[] put = KvMessages.MUTATIONS.encode(PUT);
    ClientCall second = new ClientCall.WriteAfter(new Operation.Execute(session, 2, 1, put), 1);

    assertInstanceOf(ClientReply.NotLeader.class, call(second));
    var _ = call(new ClientCall.Write(new Operation.Execute(session, 1, 1, put)));
    assertInstanceOf(ClientReply.Written.class, call(second));
  }

  @Test
  void aSwapIsOneStepInANewStoreWithAVoterMissing() {
    startWithAVoterMissing();
    SimProcess at = group.leader();
    var granted = (KvAnswer.Granted) group.submit(at, new KvMutation.GrantLease(0, TIMEOUT_NANOS));
    byte[] first = new byte[500 << 10];
    byte[] second = new byte[501 << 10];

    submit(at, new KvOp.Put(KEY, first, granted.lease()));
    submit(at, KvSwap.of(KEY, first, second, KvSwap.KEPT_LEASE));
    submit(at, KvSwap.of(KEY, second, KEY, KvSwap.KEPT_LEASE));
    submit(at, KvSwap.of(KEY, second, first, KvSwap.KEPT_LEASE));
    submit(at, new KvOp.Put(Bytes.utf8("later"), KEY));
    group.runFor(1);

    assertInOrder(5);
    assertEquals(revisions.get(2), item().revision());
    assertEquals(granted.lease(), item().lease());
  }

  @Test
  void aFullStoreWithAVoterMissingRefusesOnlyTheSwapThatMatches() {
    group = groupWith(StoreLimits.DEFAULT.withStateBytes(20_000));
    startWithAVoterMissing();
    SimProcess at = group.leader();
    group.put(at, "key", "old");

    submit(at, PUT);
    submit(at, KvSwap.of(KEY, Bytes.utf8("old"), new byte[20_000], 0));
    submit(at, KvSwap.of(KEY, KEY, new byte[20_000], 0));
    submit(at, KvOp.Delete.of(KEY));
    group.runFor(1);

    assertInOrder(3);
    assertEquals(List.of(0, 1, 3), List.copyOf(revisions.keySet()));
    KvAnswer mismatch = answerOf(assertInstanceOf(Outcome.Ok.class, outcomes.get(1)));
    assertFalse(assertInstanceOf(KvAnswer.Decided.class, mismatch).succeeded());
    assertEquals(
        ErrorCode.STORE_FULL, assertInstanceOf(Outcome.Rejected.class, outcomes.get(2)).code());
  }

  @Test
  void swapsShareTheirCommits() {
    startWithAVoterMissing();
    group.put(group.leader(), "key", "0");
    for (int i = 0; i < 100; i++) {
      byte[] own = Bytes.utf8("" + i);
      submit(group.leader(), new KvOp.Put(own, KEY));
      submit(group.leader(), KvSwap.of(own, KEY, own, KvSwap.KEPT_LEASE));
      submit(group.leader(), KvSwap.of(KEY, own, Bytes.utf8("" + (i + 1)), KvSwap.KEPT_LEASE));
    }
    group.simulation.runFor(Duration.ofMillis(50).toNanos());

    assertInOrder(300);
    assertEquals(101, item().version());
  }

  @Test
  void aSwapKeepsTheLeaseThatAWriteInFlightSets() {
    startWithAVoterMissing();
    SimProcess at = group.leader();
    var granted = (KvAnswer.Granted) group.submit(at, new KvMutation.GrantLease(0, TIMEOUT_NANOS));
    KvOp.Put leased = new KvOp.Put(KEY, KEY, granted.lease());
    for (KvMutation write :
        List.of(
            leased,
            new KvMutation.PutForTime(KEY, KEY, TIMEOUT_NANOS),
            new KvMutation.Txn(List.of(), List.of(leased), List.of()),
            KvSwap.of(KEY, KEY, KEY, granted.lease()))) {
      for (KvMutation each : List.of(write, PUT)) {
        submit(at, each);
        submit(at, KvSwap.of(KEY, KEY, KEY, KvSwap.KEPT_LEASE));
        group.simulation.runFor(Duration.ofMillis(100).toNanos());

        assertEquals(calls, item().version());
        assertEquals(each.equals(PUT), item().lease() == 0, each.toString());
      }
    }
  }

  @Test
  void aStreamOfExpiriesDoesNotStarveASwap() {
    startWithAVoterMissing();
    for (int i = 0; i < 1_000; i++) {
      long nanos = 1_000_000_000 + 100_000L * i;
      var _ = group.begin(group.leader(), new KvMutation.PutForTime(Bytes.ofLong(i), KEY, nanos));
    }
    group.simulation.runFor(Duration.ofMillis(1_040).toNanos());

    byte[] large = new byte[500 << 10];
    submit(group.leader(), KvSwap.of(KEY, large, large, KvSwap.KEPT_LEASE));
    group.simulation.runFor(Duration.ofMillis(30).toNanos());

    assertInOrder(1);
  }

  private void startWithAVoterMissing() {
    group.node(1).start();
    group.node(2).start();
    group.runFor(5);
  }

  private KvItem item() {
    KvAnswer found = group.ask(group.leader(), new KvQuery.Get(KEY, 0), ReadLevel.LINEARIZABLE);
    return ((KvAnswer.Found) found).items().getFirst();
  }

  private ClientReply call(ClientCall call) {
    return group.reply(group.leader(), new GroupRequest.Call(call));
  }

  private SimProcess follower() {
    return group.node(1) == group.leader() ? group.node(2) : group.node(1);
  }

  private void stream(SimProcess at, int count) {
    for (int i = 0; i < count; i++) {
      submit(at, PUT);
      group.simulation.runFor(Duration.ofMillis(20).toNanos());
    }
  }

  private void submit(SimProcess at, KvMutation mutation) {
    int call = calls++;
    byte[] command = KvMessages.MUTATIONS.encode(mutation);
    at.ask(
        ticket -> new Command.Submit(ticket, command, TIMEOUT_NANOS),
        delivery -> {
          Outcome outcome = ((Delivery.Completed) delivery).outcome();
          outcomes.put(call, outcome);
          if (outcome instanceof Outcome.Ok ok) {
            revisions.put(call, answerOf(ok).revision());
          }
        });
  }

  private static KvAnswer answerOf(Outcome.Ok outcome) {
    return KvMessages.ANSWERS.decodeOrThrow(outcome.body(), "it", IllegalStateException::new);
  }

  private void assertInOrder(int acknowledged) {
    List<Long> inOrderOfCalls = new ArrayList<>(revisions.values());
    assertEquals(inOrderOfCalls.stream().sorted().distinct().toList(), inOrderOfCalls);
    assertEquals(acknowledged, revisions.size());
  }
}
