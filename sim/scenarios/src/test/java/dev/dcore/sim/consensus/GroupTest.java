package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.raft.RaftStatus;
import dev.dcore.kernel.internal.raft.RaftStatus.Follower;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.client.ClientCall;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.sim.persistence.DiskFaults;
import dev.dcore.sim.runtime.SimProcess;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// End-to-end scenarios for a group of full nodes in the simulator, from the user's point of view.
final class GroupTest {
  private static final Duration ELECTION_MAX = Duration.ofSeconds(2);

  private final SimulatedGroup group = new SimulatedGroup(7, 4, 3);

  @Test
  void writesSurviveLeaderFailureAndClusterPowerLoss() {
    group.startAll();
    group.runFor(5);
    SimProcess first = group.leader();
    for (int i = 0; i < 20; i++) {
      put(group.node(1 + i % 4), "key" + i, "value" + i);
    }

    first.kill();
    put(other(first), "after", "the kill");
    assertNotEquals(first.name(), group.leader().name());
    first.start();
    group.runFor(5);
    for (SimProcess each : group.simulation.processes()) {
      each.losePower();
    }
    group.startAll();
    group.runFor(3);

    for (SimProcess each : group.simulation.processes()) {
      assertEquals("value7", get(each, "key7", ReadLevel.LINEARIZABLE));
      assertEquals("the kill", get(each, "after", ReadLevel.FOLLOWER));
      assertEquals("value19", get(each, "key19", ReadLevel.LOCAL));
    }
  }

  /// Otherwise the sessions of short-lived programs would fill the store.
  @Test
  void nodeThatLeavesOrIsAwayForLongHasNoSession() {
    group.startAll();
    group.runFor(5);
    SimProcess leaving = group.client();
    SimProcess dying = group.client();
    group.runFor(5);
    put(group.node(1), "key", "value");
    long keys = group.status(group.leader()).keys();
    put(leaving, "key", "value");
    put(dying, "key", "value");
    assertEquals(keys + 4, group.status(group.leader()).keys());

    leaving.command(new Command.Leave());
    dying.kill();
    group.runFor(5);
    assertEquals(keys + 2, group.status(group.leader()).keys());
    assertFalse(leaving.running());

    for (int i = 0; i < 2; i++) {
      put(group.node(1), "key", "value");
      group.runFor(Duration.ofMinutes(61).toSeconds());
    }
    put(group.node(1), "key", "value");
    put(group.node(1), "key", "value");
    assertEquals(keys, group.status(group.leader()).keys());
  }

  @Test
  void largestValueCanBeWrittenAndReadOnAnyNode() {
    group.startAll();
    group.runFor(5);
    String large = "x".repeat(StoreLimits.DEFAULT.valueBytesMax());

    put(group.node(4), "key", large);

    for (SimProcess each : group.simulation.processes()) {
      assertEquals(large, get(each, "key", ReadLevel.LINEARIZABLE));
    }
  }

  @Test
  void writesDoNotWaitForLearners() {
    group.startAll();
    List<SimProcess> learners = List.of(group.node(4), group.learner(), group.learner());
    group.runFor(5);

    learners.forEach(SimProcess::kill);

    assertInstanceOf(
        KvAnswer.Stored.class,
        group.submit(group.leader(), new KvOp.Put(new byte[1], new byte[1])));
  }

  @Test
  void minorityDecidesNothing() {
    group.startAll();
    group.runFor(5);
    put(group.node(1), "key", "value");
    SimProcess leader = group.leader();
    for (int i = 1; i <= 3; i++) {
      if (group.node(i) != leader) {
        group.node(i).kill();
      }
    }
    group.runFor(5);

    assertInstanceOf(
        ClientReply.NotLeader.class,
        group.reply(leader, new GroupRequest.Call(new ClientCall.Query(new byte[] {1}, true))));
  }

  @Test
  void aRemovedVoterNoLongerLeads() {
    group.startAll();
    group.runFor(5);
    put(group.node(4), "key", "value");
    SimProcess leader = group.leader();
    int leaving = 1 + group.simulation.processes().indexOf(leader);
    var voters =
        List.of(1, 2, 3, 4).stream()
            .filter(number -> number != leaving)
            .map(SimulatedGroup::id)
            .toList();

    assertInstanceOf(
        GroupAnswer.Done.class, group.request(leader, new GroupRequest.Reconfigure(voters)));
    group.runFor(5);

    assertNotEquals(leader, group.leader());
    assertEquals(voters, group.status(group.leader()).raft().configuration().voters());
    leader.kill();
    put(group.node(4), "key", "again");
    assertEquals("again", get(group.node(4), "key", ReadLevel.LINEARIZABLE));
  }

  @Test
  void inAnIdleHourNoOtherLeaderIsElected() {
    group.startAll();
    group.runFor(5);
    SimProcess leader = group.leader();
    long term = group.status(leader).raft().term();

    group.runFor(Duration.ofHours(1).toSeconds());

    assertEquals(leader, group.leader());
    assertEquals(term, group.status(leader).raft().term());
  }

  @Test
  void leadershipIsHandedOver() {
    group.startAll();
    group.runFor(5);
    SimProcess leader = group.leader();
    SimProcess other = other(leader);
    int number = 1 + group.simulation.processes().indexOf(other);

    group.request(leader, new GroupRequest.TransferLeadership(SimulatedGroup.id(number)));
    group.runFor(1);

    assertEquals(other, group.leader());
    put(leader, "key", "value");
  }

  @Test
  void nodeWithoutAVoteCannotBeMadeTheLeader() {
    group.startAll();
    group.runFor(5);

    ClientReply answer =
        group.reply(group.leader(), new GroupRequest.TransferLeadership(SimulatedGroup.id(4)));

    ClientReply.Rejected refused = assertInstanceOf(ClientReply.Rejected.class, answer);
    assertTrue(refused.reason().contains("only a voter can lead"), refused.reason());
  }

  @Test
  void concurrentVoterChangesDoNotUndoEachOther() {
    SimulatedGroup large = new SimulatedGroup(7, 5, 3);
    large.startAll();
    large.runFor(5);
    SimProcess leader = large.leader();
    List<NodeId> added = List.of(SimulatedGroup.id(4), SimulatedGroup.id(5));

    List<Long> asked =
        added.stream()
            .map(id -> large.ask(leader, new GroupRequest.ChangeVoters(List.of(id), List.of())))
            .toList();
    List<GroupAnswer> answers = asked.stream().map(large::await).toList();

    List<NodeId> voters = large.status(leader).raft().configuration().voters();
    for (int i = 0; i < added.size(); i++) {
      boolean done = answers.get(i) instanceof GroupAnswer.Done;
      assertEquals(done, voters.contains(added.get(i)), answers.get(i) + " and " + voters);
    }
    assertInstanceOf(GroupAnswer.Done.class, answers.getFirst());
  }

  /// This includes a learner, which never campaigns.
  @Test
  void noLeaderIsReportedWhenThereIsNone() {
    group.startAll();
    group.runFor(5);
    assertEquals(
        group.status(group.leader()).raft().leader(), group.status(group.node(4)).raft().leader());
    SimProcess leader = group.leader();
    leader.kill();
    other(leader).kill();

    group.runFor(2);

    for (SimProcess each : group.simulation.processes()) {
      if (each.running()) {
        assertNull(group.status(each).raft().leader(), each.name());
      }
    }
  }

  /// A replica that was down while the log was truncated gets a snapshot instead of the entries.
  @Test
  void aLateReplicaGetsASnapshot() {
    for (int i = 1; i <= 3; i++) {
      group.node(i).start();
    }
    group.runFor(5);
    for (int i = 0; i < 30; i++) {
      put(group.node(1), "key" + i, "x".repeat(100_000));
    }
    for (int round = 0; round < 2; round++) {
      for (int i = 1; i <= 3; i++) {
        assertInstanceOf(
            GroupAnswer.Checkpointed.class,
            group.request(group.node(i), new GroupRequest.Checkpoint(1)));
      }
    }
    assertTrue(group.status(group.leader()).raft().boundary() > 20);

    group.node(4).start();
    group.runFor(15);

    assertEquals("x".repeat(100_000), get(group.node(4), "key3", ReadLevel.LOCAL));
    group.node(4).losePower();
    group.node(4).start();
    group.runFor(5);
    assertEquals("x".repeat(100_000), get(group.node(4), "key29", ReadLevel.LOCAL));
    assertEquals(group.status(group.leader()).state(), group.status(group.node(4)).state());
  }

  /// An absent replica may never return, so the others must not exhaust their memory on its behalf.
  @Test
  void noLogIsRetainedForAnAbsentReplica() {
    group.startAll();
    group.runFor(5);
    SimProcess away = other(group.leader());
    away.kill();
    group.runFor(6);
    String value = "x".repeat(StoreLimits.DEFAULT.valueBytesMax());
    long inMemory = 0;
    for (int i = 0; i < 100; i++) {
      put(group.node(4), "key" + i % 3, value);
      RaftStatus raft = group.status(group.leader()).raft();
      inMemory = Math.max(inMemory, raft.lastIndex() - raft.boundary());
    }

    assertTrue(inMemory * value.length() <= 17 << 20, inMemory + " entries are in memory");
    away.start();
    group.runFor(15);
    assertEquals(value, get(away, "key0", ReadLevel.LOCAL));
  }

  /// The replicas have votes but no entries. If that were mistaken for a lost log, two of the three
  /// could not start the group.
  @Test
  void majorityStartsAfterAllWereKilledAfterTheirFirstVote() {
    SimulatedGroup young = new SimulatedGroup(7, 3, 3);
    young.startAll();
    while (!young.isLed()) {
      young.simulation.runFor(Duration.ofMillis(1).toNanos());
    }
    young.simulation.processes().forEach(SimProcess::kill);

    young.node(1).start();
    young.node(2).start();
    young.runFor(4);

    KvOp.Put put = new KvOp.Put(bytes("key"), bytes("value"));
    assertInstanceOf(KvAnswer.Stored.class, young.submit(young.node(1), put));
  }

  /// A voter that is still only suspected must not be confused with the new node at its address.
  @Test
  void newNodeAtTheAddressOfALostVoterCatchesUp() {
    group.startAll();
    group.runFor(5);
    put(group.node(4), "key", "value");
    SimProcess lost = group.node(2) == group.leader() ? group.node(3) : group.node(2);
    lost.losePower();

    SimProcess other = group.inPlaceOf(lost);
    group.runFor(60);

    assertEquals("value", get(other, "key", ReadLevel.LOCAL));
  }

  /// With a wiped directory, the node gets a new identity but keeps its address.
  @Test
  void wipedVoterCatchesUpAndReplacesItself() {
    group.startAll();
    group.runFor(5);
    put(group.node(4), "key", "before");
    int number = group.node(2) == group.leader() ? 3 : 2;
    SimProcess emptied = group.node(number);
    NodeId lost = SimulatedGroup.id(number);
    emptied.losePower();
    emptied.disk().wipe();
    emptied.start();
    put(group.node(4), "key", "after");
    group.runFor(5);

    assertEquals("after", get(emptied, "key", ReadLevel.LOCAL));
    RaftStatus raft = group.status(group.leader()).raft();
    List<NodeId> voters =
        Stream.concat(Stream.of(raft.leader()), raft.followers().stream().map(Follower::id))
            .filter(id -> !id.equals(lost))
            .toList();
    assertInstanceOf(
        GroupAnswer.Done.class,
        group.request(group.leader(), new GroupRequest.Reconfigure(voters)));
    assertEquals(4, voters.size());
  }

  /// A node already accepts connections while it is still reading its identity from disk.
  @Test
  void requestsDuringStartupAreAnsweredAfterwards() {
    SimProcess client = group.client();
    group.startAll();
    group.runFor(5);
    put(client, "key", "before");
    group.voters().forEach(SimProcess::kill);
    // Wait past failure detection, so that news of the voters' return does not make the client
    // retry.
    group.runFor(10);
    for (SimProcess each : group.voters()) {
      each.disk().failWith(DiskFaults.NONE.withStalls(1));
      each.start();
      each.disk().failWith(DiskFaults.NONE);
    }
    group.simulation.runFor(DiskFaults.STALL.minusMillis(100).toNanos());

    long asked = group.simulation.queue().nowNanos();
    put(client, "key", "after");

    Duration took = Duration.ofNanos(group.simulation.queue().nowNanos() - asked);
    assertTrue(took.compareTo(ELECTION_MAX) < 0, "it took " + took);
  }

  /// The dead voter's OS refuses the connection immediately, so the client tries the next voter.
  @Test
  void clientsDoNotWaitForAVoterThatIsDead() {
    group.startAll();
    List<SimProcess> clients = Stream.generate(group::client).limit(8).toList();
    group.runFor(10);
    group.node(3).kill();
    group.runFor(30);

    for (SimProcess client : clients) {
      long asked = group.simulation.queue().nowNanos();
      put(client, "key", "value");
      Duration took = Duration.ofNanos(group.simulation.queue().nowNanos() - asked);
      assertTrue(took.toMillis() < 500, "it took " + took);
    }
  }

  private SimProcess other(SimProcess than) {
    return group.node(1) == than ? group.node(2) : group.node(1);
  }

  private void put(SimProcess at, String key, String value) {
    group.put(at, key, value);
  }

  private String get(SimProcess at, String key, ReadLevel level) {
    return group.get(at, key, level);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
