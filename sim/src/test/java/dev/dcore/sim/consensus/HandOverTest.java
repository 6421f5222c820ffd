package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.Temporary;
import dev.dcore.kernel.consensus.QuorumPolicy;
import dev.dcore.kernel.former.WriteOff;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.runtime.Command;
import dev.dcore.kernel.runtime.GroupAnswer;
import dev.dcore.kernel.runtime.GroupConfig;
import dev.dcore.kernel.runtime.GroupRequest;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how votes move when the machines of a store leave, return and are replaced.
@Tag("slow")
final class HandOverTest {
  private static final Metadata TEMPORARY = Temporary.mark(Metadata.EMPTY, Temporary.GRACE);

  private SimulatedGroup group = new SimulatedGroup(1, 3, 3);

  @ParameterizedTest
  @CsvSource({"1, 1", "3, 1", "3, 40"})
  void machinesAreReplacedOneByOne(int size, int overlapSeconds) {
    List<SimProcess> successors = new ArrayList<>();
    for (SimProcess old : begin(size)) {
      successors.addAll(join(1, overlapSeconds));
      leave(List.of(old));
    }

    assertVoters(successors);
  }

  /// After the longer overlap, some successors vote before their predecessors leave.
  @ParameterizedTest
  @ValueSource(ints = {1, 3, 5})
  void machinesAreReplacedAllAtOnce(int size) {
    List<SimProcess> machines = begin(size);
    for (int overlapSeconds : List.of(1, 40, 1)) {
      List<SimProcess> successors = join(machines.size(), overlapSeconds);
      leave(machines);
      machines = successors;

      assertVoters(machines);
    }
  }

  @Test
  void theMajorityWaitsForSuccessorsThatLag() {
    List<SimProcess> old = begin(3);
    List<SimProcess> successors = join(3, 2);
    successors.forEach(each -> each.disk().hang());
    for (int i = 0; i < 1_200; i++) {
      var _ = group.submit(group.leader(), new KvOp.Put(new byte[1], new byte[1]));
    }
    old.forEach(each -> each.command(new Command.Leave()));
    group.runFor(12);
    assertEquals(2, old.stream().filter(SimProcess::running).count());
    successors.forEach(each -> each.disk().answer());
    group.runFor(45);

    assertVoters(successors);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aRollingRestartLeavesTheVotesWhereTheyWere(int size) {
    List<SimProcess> founders = begin(size);
    var _ = join(1, 2);
    for (SimProcess each : founders) {
      leave(List.of(each));
      assertFalse(voters().contains(id(each)));
      start(List.of(each));

      assertVoters(founders);
    }
  }

  @Test
  void theTwelfthSuccessorGetsItsVoteBackAfterAPowerLoss() {
    List<SimProcess> machines = begin(3);
    for (int i = 0; i < 12; i++) {
      List<SimProcess> successors = join(3, 1);
      leave(machines);
      machines = successors;
    }
    List<SimProcess> others = new ArrayList<>(machines.subList(1, 3));
    others.addAll(join(1, 2));
    leave(machines.subList(0, 1));
    others.forEach(SimProcess::losePower);
    start(others);
    assertVoters(others);
    start(machines.subList(0, 1));

    assertVoters(machines);
    assertEquals(3, group.status(group.leader()).raft().followers().size());
  }

  @Test
  void theFoundersAloneRestartAClusterThatWasStoppedAtOnce() {
    List<SimProcess> founders = begin(3);
    leave(Stream.concat(founders.stream(), join(3, 40).stream()).toList());
    start(founders);

    group.put(founders.getFirst(), "key", "value");
  }

  @Test
  void aClusterThatWasStoppedInTurnRestartsAndItsFoundersVoteAgain() {
    List<SimProcess> founders = begin(3);
    List<SimProcess> all = Stream.concat(founders.stream(), join(3, 40).stream()).toList();
    all.forEach(each -> leave(List.of(each)));
    start(all);
    all.subList(3, 6).forEach(SimProcess::kill);

    group.put(founders.getFirst(), "key", "value");
  }

  @Test
  void aVoteFollowsAWriteOffAndReturnsWithItsMember() {
    List<SimProcess> founders = begin(3);
    SimProcess standIn = join(1, 1).getFirst();
    group.node(3).kill();
    group.runFor(45);
    assertVoters(founders);
    group.node(1).ask(new WriteOff("n3", null), _ -> {});
    group.runFor(10);
    assertVoters(List.of(group.node(1), group.node(2), standIn));
    start(List.of(group.node(3)));

    assertVoters(founders);
  }

  @Test
  void votersThatAnOperatorChoseStay() {
    var _ = begin(3);
    List<SimProcess> chosen = List.of(group.node(1), group.node(2), join(1, 2).getFirst());
    change(new GroupRequest.Reconfigure(ids(chosen)));
    for (int restarted : List.of(3, 4)) {
      leave(List.of(group.node(restarted)));
      start(List.of(group.node(restarted)));
      group.runFor(40);

      assertVoters(chosen);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"zone", "role"})
  void theSuccessorKeepsZonesAndTheQuorumPolicy(String tag) {
    for (SimProcess each : begin(3)) {
      each.command(new Command.SetMetadata(Metadata.of(Map.of(tag, each.name()))));
    }
    group.learner(Metadata.of(Map.of(tag, "n1")));
    SimProcess suitable = group.learner(Metadata.of(Map.of(tag, "n3")));
    group.runFor(3);
    if (tag.equals("role")) {
      change(new GroupRequest.SetPolicy(new QuorumPolicy(0, List.of("n3"), 0), false));
    }
    leave(List.of(group.node(3)));

    assertVoters(List.of(group.node(1), group.node(2), suitable));
  }

  @Test
  void aTemporaryMemberGetsNoVote() {
    List<SimProcess> founders = begin(3);
    List<SimProcess> temporary = List.of(group.learner(TEMPORARY), group.learner(TEMPORARY));
    group.runFor(40);
    leave(List.of(group.node(3)));
    GroupRequest add = new GroupRequest.ChangeVoters(ids(temporary), List.of());

    assertTrue(group.reply(group.node(1), add).reason().startsWith("n4 is a temporary member"));
    assertVoters(founders);
  }

  @Test
  void aDepartureThatEndsTheMajorityIsLogged() {
    List<String> logged = new ArrayList<>();
    var _ = begin(3);
    Observer log =
        new Observer() {
          @Override
          public void traced(SimProcess process, TraceEvent event) {
            if (event.name().startsWith("majority-")) {
              logged.add(process.name() + " " + event.name());
            }
          }
        };
    group.simulation.observe(Observer.both(group, log));
    leave(List.of(group.node(1)));
    leave(List.of(group.node(2)));

    assertEquals(List.of("n2 majority-ends", "n3 majority-left"), logged);
  }

  private List<SimProcess> begin(int size) {
    group = new SimulatedGroup(1, size, size, _ -> GroupConfig.of(List.of()).machine());
    group.choosesVoters();
    group.startAll();
    group.runFor(5);
    group.put(group.leader(), "first", "kept");
    return List.copyOf(group.voters());
  }

  private List<SimProcess> join(int count, int seconds) {
    List<SimProcess> joined =
        Stream.generate(() -> group.learner(Metadata.EMPTY)).limit(count).toList();
    group.runFor(seconds);
    return joined;
  }

  private void leave(List<SimProcess> machines) {
    machines.forEach(each -> each.command(new Command.Leave()));
    group.runFor(8);
    assertEquals(List.of(), machines.stream().filter(SimProcess::running).toList());
  }

  private void start(List<SimProcess> machines) {
    machines.forEach(SimProcess::start);
    group.runFor(10);
  }

  private void change(GroupRequest request) {
    assertInstanceOf(GroupAnswer.Done.class, group.request(group.node(1), request));
  }

  private void assertVoters(List<SimProcess> expected) {
    group.put(expected.getFirst(), "key", "value");
    assertEquals("kept", group.get(expected.getFirst(), "first", ReadLevel.FOLLOWER));
    assertEquals(ids(expected), voters());
  }

  private List<NodeId> voters() {
    return group.status(group.leader()).raft().configuration().all();
  }

  private static List<NodeId> ids(List<SimProcess> machines) {
    return machines.stream().map(HandOverTest::id).toList();
  }

  private static NodeId id(SimProcess machine) {
    return SimulatedGroup.id(machine.index() + 1);
  }
}
