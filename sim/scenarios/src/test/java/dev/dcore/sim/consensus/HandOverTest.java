package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.Temporary;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.membership.Flag;
import dev.dcore.kernel.internal.membership.former.Fate;
import dev.dcore.kernel.internal.membership.former.WriteOff;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.raft.QuorumPolicy;
import dev.dcore.kernel.internal.replica.restore.TakeOver;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests what becomes of a store when its voters leave: they keep their votes, and survivors can
/// take over.
@Tag("slow")
@Tag("soak")
final class HandOverTest {
  private static final Metadata TEMPORARY = Temporary.mark(Metadata.EMPTY, Temporary.GRACE);

  private static final Metadata LASTING = Flag.LASTING.mark(Metadata.EMPTY);

  private SimulatedGroup group = new SimulatedGroup(1, 3, 3);

  private long seed = 1;

  /// The tags of the members that begin the store or join it from now on.
  private Metadata tags = LASTING;

  /// The events about the majority, as member, name and level.
  private final List<String> logged = new ArrayList<>();

  /// An instance that starts between two stops looks like a replacement.
  @ParameterizedTest
  @CsvSource({"1, 1, 0", "3, 1, 0", "3, 1, 1", "3, 2, 0", "3, 3, 0", "3, 3, 1", "5, 4, 1"})
  void unmarkedServersThatStopBeforeTheInstancesHaveTheStoreInTheMorning(
      int size, int instances, int late) {
    tags = Metadata.EMPTY;
    List<SimProcess> servers = begin(size);
    List<SimProcess> others = new ArrayList<>(join(instances, 40));
    leave(servers.subList(0, 1));
    others.addAll(join(late, 40));
    servers.stream().skip(1).forEach(each -> leave(List.of(each)));
    others.forEach(SimProcess::kill);
    start(servers);

    assertEquals("kept", group.get(servers.getFirst(), "first", ReadLevel.LINEARIZABLE));
    assertTrue(logged.stream().anyMatch(it -> it.endsWith("majority-ends NOTABLE")), "" + logged);
  }

  /// The survivors' disks hang while the last writes are acknowledged.
  @ParameterizedTest
  @CsvSource({"1, 1, true", "3, 1, true", "3, 1, false", "3, 40, true", "3, 40, false"})
  void survivorsTakeOverWithEveryAcknowledgedWrite(int size, int overlapSeconds, boolean together) {
    tags = Metadata.EMPTY;
    List<SimProcess> old = begin(size);
    List<SimProcess> survivors = join(size, overlapSeconds);
    survivors.forEach(each -> each.disk().hang());
    for (int i = 0; i < 1_200; i++) {
      group.put(group.leader(), "last", "write " + i);
    }
    List<SimProcess> last = together ? old : old.subList(1, 3);
    if (!together) {
      leave(old.subList(0, 1));
    }
    last.forEach(each -> each.command(new Command.Leave()));
    group.runFor(2);
    long late = group.begin(survivors.getFirst(), new KvOp.Put(new byte[1], new byte[1]));
    group.runFor(1);
    assertFalse(group.succeeded(late), "the log must stop growing");
    survivors.forEach(each -> each.disk().answer());
    group.runFor(20);

    assertEquals(Refusal.NONE, takeOver(survivors.getLast()));
    assertVoters(survivors);
    assertEquals("write 1199", group.get(survivors.getLast(), "last", ReadLevel.LINEARIZABLE));
  }

  /// Writes continue on every member while the voters stop, and the survivors' disks are slow.
  @ParameterizedTest
  @MethodSource("seeds")
  void noWriteThatRacesWithTheLastDeparturesIsLost(long seed) {
    tags = Metadata.EMPTY;
    this.seed = seed;
    List<SimProcess> old = begin(3);
    boolean voterSurvives = seed % 3 == 0;
    List<SimProcess> survivors =
        voterSurvives ? old.subList(2, 3) : join(3, seed % 3 == 1 ? 2 : 40);
    List<SimProcess> leaving = voterSurvives ? old.subList(0, 2) : old;
    survivors.forEach(each -> each.disk().hang());
    Map<String, Long> tickets = new TreeMap<>();
    for (int step = 0; step < 400; step++) {
      for (int i = 0; i < leaving.size(); i++) {
        if (step == 20 + i * (seed % 4) * 15) {
          leaving.get(i).command(new Command.Leave());
        }
      }
      if (step == 160) {
        survivors.forEach(each -> each.disk().answer());
      }
      String key = "key-" + step;
      SimProcess at = survivors.get(step % survivors.size());
      tickets.put(key, group.begin(at, new KvOp.Put(Bytes.utf8(key), new byte[] {'v'})));
      group.simulation.runFor(10_000_000);
    }
    group.runFor(25);
    tickets.values().removeIf(ticket -> !group.succeeded(ticket));

    assertEquals(Refusal.NONE, takeOver(survivors.getFirst()));
    assertFalse(tickets.isEmpty());
    for (String key : tickets.keySet()) {
      assertEquals("v", group.get(survivors.getFirst(), key, ReadLevel.LINEARIZABLE), key);
    }
  }

  static LongStream seeds() {
    return LongStream.range(0, Soak.size("dcore.handover.seeds", 12, 240))
        .map(i -> Soak.FRESH_SEED + i);
  }

  @Test
  void nobodyTakesOverFromVotersThatMayStillRun() {
    tags = Metadata.EMPTY;
    List<SimProcess> old = begin(3);
    SimProcess survivor = join(1, 2).getFirst();
    assertTrue(takeOver(survivor).sentence().contains("nothing to take over"));
    old.forEach(SimProcess::kill);
    group.runFor(60);
    assertTrue(takeOver(survivor).sentence().startsWith("n1, n2, n3 cannot be reached"));
    writeOff(survivor, "n1", "n2");
    assertTrue(takeOver(survivor).sentence().startsWith("n3 cannot be reached"));
    writeOff(survivor, "n3");

    assertEquals(Refusal.NONE, takeOver(survivor));
    assertVoters(List.of(survivor));
  }

  @Test
  void aSurvivorThatRestartsAloneDoesNotTakeUnlistedVotersForGone() {
    tags = Metadata.EMPTY;
    List<SimProcess> old = begin(3);
    SimProcess survivor = join(1, 2).getFirst();
    survivor.kill();
    old.forEach(SimProcess::kill);
    start(List.of(survivor));
    assertTrue(takeOver(survivor).sentence().contains("cannot be reached"));
    for (NodeId voter : ids(old)) {
      assertEquals(WriteOff.Result.DONE, ask(survivor, new WriteOff(voter.toString(), null)));
    }

    assertEquals(Refusal.NONE, takeOver(survivor));
  }

  /// The other side must stay known through restarts, and for longer than members are remembered.
  @ParameterizedTest
  @CsvSource({"0, 0", "2, 0", "0, 600"})
  void neitherSideOfAPartitionTakesOver(int restarts, int seconds) {
    List<SimProcess> old = begin(3);
    group.listGoneMembersFor(Duration.ofMinutes(2));
    List<SimProcess> survivors = join(2, 5);
    leave(old);
    SimProcess x = survivors.getFirst();
    SimProcess z = survivors.getLast();
    group.simulation.network().cut(x.index(), z.index());
    group.simulation.network().cut(z.index(), x.index());
    for (int i = 0; i < restarts; i++) {
      z.kill();
      start(List.of(z));
      z.command(new Command.SetMetadata(tagged("saved", "time" + i)));
      group.runFor(20);
    }
    group.runFor(30 + seconds);

    assertTrue(takeOver(x).sentence().contains("n5 cannot be reached"));
    assertTrue(takeOver(z).sentence().contains("n4 cannot be reached"));
    writeOff(z, "n4");
    assertEquals(Refusal.NONE, takeOver(z));
  }

  /// The voters' side forgets the learner, but the learner's side has no leader and forgets nobody.
  @Test
  void aLearnerThatTheOthersHaveForgottenDoesNotTakeOver() {
    List<SimProcess> old = begin(1);
    group.listGoneMembersFor(Duration.ofMinutes(2));
    List<SimProcess> learners = join(2, 5);
    SimProcess x = learners.getFirst();
    SimProcess z = learners.getLast();
    for (SimProcess other : List.of(old.getFirst(), x)) {
      group.simulation.network().cut(other.index(), z.index());
      group.simulation.network().cut(z.index(), other.index());
    }
    group.runFor(600);
    leave(old);
    z.kill();
    start(List.of(z));
    group.runFor(60);
    writeOff(z, "n1");

    assertEquals(Refusal.NONE, takeOver(x));
    assertTrue(takeOver(z).sentence().startsWith("n2 cannot be reached"));
  }

  @Test
  void aLearnerThatHasLeftIsWaitedForAndAMemberWithoutAReplicaIsNot() {
    List<SimProcess> old = begin(1);
    List<SimProcess> survivors = join(2, 2);
    SimProcess light = group.learner(Flag.WITHOUT_REPLICA.mark(Metadata.EMPTY));
    group.runFor(2);
    leave(List.of(light));
    leave(old);
    leave(survivors.subList(1, 2));
    assertTrue(takeOver(survivors.getFirst()).sentence().startsWith("n3 cannot be reached"));
    start(survivors.subList(1, 2));

    assertEquals(Refusal.NONE, takeOver(survivors.getFirst()));
  }

  @Test
  void aTakeOverWritesOffTheVotersThatItReplaces() {
    List<SimProcess> old = begin(1);
    List<SimProcess> survivors = join(2, 2);
    leave(old);
    assertEquals(Refusal.NONE, takeOver(survivors.getFirst()));
    group.runFor(2);

    Fate fate = ask(survivors.getLast(), new Fate.Ask(Set.of("n1"))).get("n1");
    assertEquals(Fate.Kind.WRITTEN_OFF, fate.kind());
  }

  @Test
  void aTemporarySurvivorPassesItsLogOnAndKeepsNoVote() {
    List<SimProcess> old = begin(1);
    SimProcess temporary = group.learner(TEMPORARY);
    SimProcess stale = join(1, 5).getFirst();
    leave(List.of(stale));
    group.put(temporary, "late", "kept");
    leave(old);
    writeOff(temporary, stale.name());
    assertTrue(takeOver(temporary).sentence().startsWith("only temporary members survive"));
    start(List.of(stale));

    assertEquals(Refusal.NONE, takeOver(stale));
    assertVoters(List.of(stale));
    assertEquals("kept", group.get(stale, "late", ReadLevel.LINEARIZABLE));
  }

  @Test
  void concurrentTakeOversBeginOneEra() {
    tags = Metadata.EMPTY;
    List<SimProcess> old = begin(1);
    List<SimProcess> survivors = join(3, 2);
    leave(old);
    survivors.forEach(each -> each.ask(new TakeOver(), _ -> {}));
    group.runFor(10);
    group.put(survivors.getFirst(), "one", "store");

    survivors.forEach(it -> assertEquals("store", group.get(it, "one", ReadLevel.FOLLOWER)));
  }

  @Test
  void theSurvivorsThatTakeOverMeetTheQuorumPolicy() {
    tags = Metadata.EMPTY;
    List<SimProcess> old = begin(3);
    old.forEach(each -> each.command(new Command.SetMetadata(tagged("zone", each.name()))));
    group.runFor(2);
    change(new GroupRequest.SetPolicy(new QuorumPolicy(3, List.of(), 0), false));
    List<SimProcess> survivors =
        Stream.of("a", "a", "b", "b").map(zone -> group.learner(tagged("zone", zone))).toList();
    group.runFor(2);
    leave(old);
    assertTrue(takeOver(survivors.getFirst()).sentence().contains("quorum policy"));
    survivors.getLast().command(new Command.SetMetadata(tagged("zone", "c")));
    group.runFor(2);

    assertEquals(Refusal.NONE, takeOver(survivors.getFirst()));
    assertVoters(List.of(survivors.get(0), survivors.get(2), survivors.get(3)));
  }

  @Test
  void aTakeOverSurvivesAPowerLossAtAnyMoment() {
    tags = Metadata.EMPTY;
    for (int micros = 0; micros < 60_000; micros += 1_500) {
      List<SimProcess> old = begin(1);
      SimProcess survivor = join(1, 2).getFirst();
      leave(old);
      survivor.ask(new TakeOver(), _ -> {});
      group.simulation.runFor(micros * 1_000L);
      survivor.losePower();
      start(List.of(survivor));
      var _ = takeOver(survivor);
      assertVoters(List.of(survivor));
      start(old);

      assertTrue(group.status(old.getFirst()).stopped().contains("restored"), micros + " µs");
    }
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
    var _ = begin(3);
    leave(List.of(group.node(1)));
    leave(List.of(group.node(2)));

    assertEquals(List.of("n2 majority-ends NOTABLE", "n3 majority-left WARNING"), logged);
  }

  private List<SimProcess> begin(int size) {
    group = new SimulatedGroup(seed, size, tags);
    group.namesVoters();
    Observer log =
        new Observer() {
          @Override
          public void traced(SimProcess process, TraceEvent event) {
            if (event.name().startsWith("majority-")) {
              logged.add(process.name() + " " + event.name() + " " + event.level());
            }
          }
        };
    group.simulation.observe(Observer.both(group, log));
    group.startAll();
    group.runFor(5);
    group.put(group.leader(), "first", "kept");
    return List.copyOf(group.voters());
  }

  private List<SimProcess> join(int count, int seconds) {
    List<SimProcess> joined = Stream.generate(() -> group.learner(tags)).limit(count).toList();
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

  private Metadata tagged(String tag, String value) {
    Map<String, String> all = tags.asMap();
    all.put(tag, value);
    return Metadata.of(all);
  }

  private void writeOff(SimProcess at, String... names) {
    for (String name : names) {
      assertEquals(WriteOff.Result.DONE, ask(at, new WriteOff(name, null)));
    }
  }

  private Refusal takeOver(SimProcess at) {
    return ask(at, new TakeOver());
  }

  private <A> A ask(SimProcess at, Question<A> question) {
    List<A> answers = new ArrayList<>();
    at.ask(question, answers::add);
    for (int i = 0; i < 60 && answers.isEmpty(); i++) {
      group.runFor(1);
    }
    return answers.getFirst();
  }

  private void change(GroupRequest request) {
    assertInstanceOf(GroupAnswer.Done.class, group.request(group.node(1), request));
  }

  private void assertVoters(List<SimProcess> expected) {
    group.put(expected.getFirst(), "key", "value");
    assertEquals("kept", group.get(expected.getFirst(), "first", ReadLevel.FOLLOWER));
    assertEquals(numbers(ids(expected)), numbers(voters()));
  }

  private static List<Long> numbers(List<NodeId> ids) {
    return ids.stream().map(NodeId::low).toList();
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
