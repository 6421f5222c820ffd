package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.replica.voters.VoterList.Voter;
import dev.dcore.kernel.internal.replica.voters.VotersReport;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.node.Dcore;
import dev.dcore.node.Group;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.internal.base.metrics.Health;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that people say who votes, and that a vote belongs to its name.
@Tag("slow")
@ExtendWith(InSimulator.class)
class NamedVotersTest {
  private static final List<String> ABC = List.of("a", "b", "c");

  private final Map<String, Node> running = new TreeMap<>();
  private final Map<String, Integer> disks = new TreeMap<>();
  @TempDir Path home;
  private List<String> seeds = ABC;
  private UnaryOperator<NodeBuilder> options = it -> it.voters("a", "b", "c");

  @Test
  void theStoreWaitsForAllNamedVotersAndOthersAreLearners() throws Exception {
    seeds = List.of("a");
    start("a", "b", "d", "e");
    Exception waits = assertThrows(DcoreException.class, () -> voters("d"));
    assertTrue(waits.getMessage().contains("waits for the voters c:"), waits::getMessage);
    start("c");

    assertEquals(ABC, voters("e"));
  }

  @Test
  void membersThatNameDifferentVotersBeginNoStore() throws Exception {
    start("a", "b");
    start(member("c").voters("a", "c", "d"));

    Exception refusal = assertThrows(DcoreException.class, () -> voters("a"));
    assertTrue(refusal.getMessage().contains("c names the voters a,c,d"), refusal::getMessage);
  }

  @Test
  void expectChoosesLastingMembersThenSeedsThenByName() throws Exception {
    options = it -> it.expect(3);
    seeds = List.of("x", "a");
    start(member("z").lasting());
    start("n10", "n9", "x");
    start(member("a").temporary());

    assertEquals(List.of("n9", "x", "z"), voters("a"));
  }

  @Test
  void stopsCrashesMarksAndTimeMoveNoVote() throws Exception {
    options = it -> it.expect(3);
    start("a", "b", "c");
    assertEquals(ABC, voters("a"));
    options = it -> it.expect(3).lasting();
    start("d", "e", "f");
    Thread.sleep(Duration.ofMinutes(1));
    running.remove("c").halt();
    Thread.sleep(Duration.ofMinutes(7));
    assertEquals(ABC, voters("a"));
    assertEquals(List.of("c"), report("d").missing().stream().map(Voter::name).toList());
    stop("a", "b", "d", "e", "f");
    start("a", "b");

    assertEquals(ABC, voters("a"));
  }

  @Test
  void everyDiskIsReplacedInTurnAsSoonAsTheLastIsReady() throws Exception {
    start("a", "b", "c");
    running.get("a").keyValues().put("first", "kept");
    for (String name : List.of("a", "b", "c", "a", "b", "c")) {
      lose(name);
      start(name);
      awaitReady(name);
    }

    assertEquals(ABC, voters("c"));
    assertEquals(Optional.of("kept"), running.get("c").keyValues().get("first"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTakeOverIgnoresTheEarlierDiskOfAVoter(boolean crash) throws Exception {
    start("a", "b", "c");
    for (String name : List.of("b", "c")) {
      awaitReady(name);
      lose(name);
      start(name);
      awaitReady(name);
    }
    Thread.sleep(Duration.ofMinutes(1));
    assertEquals(3, running.get("a").members().size());
    Stream.of("b", "c").map(running::remove).forEach(crash ? Node::halt : Node::close);
    Thread.sleep(Duration.ofMinutes(1));
    if (crash) {
      Exception refusal =
          assertThrows(DcoreException.class, () -> Dcore.await(group("a").takeOver()));
      assertTrue(refusal.getMessage().startsWith("b, c cannot be reached"), refusal::getMessage);
      running.get("a").writeOff("b").get();
      running.get("a").writeOff("c").get();
    }
    group("a").takeOver().get();

    assertEquals(List.of("a"), voters("a"));
  }

  /// The former voters stop before the data is copied, and the retry has nothing left to change.
  @Test
  void aRetriedChangeOfVotersWaitsForTheReplicatedData() throws Exception {
    start("a", "b", "c", "d", "e");
    awaitReady("d");
    awaitReady("e");
    running.get("a").crdts().counter("visits").add(1, Consistency.MAJORITY);
    List<NodeId> former = ids("b", "c");
    var _ = group("a").changeVoters(ids("d", "e"), former);
    while (group("a").status().get().raft().configuration().all().containsAll(former)) {
      Thread.sleep(Duration.ofNanos(100_000));
    }
    Stream.of("b", "c").map(running::remove).forEach(Node::halt);
    Thread.sleep(Duration.ofSeconds(10));

    CompletableFuture<Void> retried = group("a").changeVoters(ids("a"), List.of());
    Thread.sleep(Duration.ofSeconds(10));
    assertFalse(retried.isDone());
    start("b");
    retried.get();
  }

  /// After the restart, no member lists the lost one.
  @Test
  void theNameOfALostVoterOutlivesAPowerLoss() throws Exception {
    start("a", "b", "c", "d");
    assertEquals(ABC, voters("d"));
    group("a").changeVoters(ids("d"), ids("c")).get();
    lose("d");
    Thread.sleep(Duration.ofMillis(100));
    ABC.forEach(name -> running.remove(name).halt());
    start("a", "b", "c", "d");
    awaitReady("d");
    lose("a");

    assertEquals(List.of("a", "b", "d"), voters("d"));
  }

  @Test
  void aMemberThatCannotTakeItsVoteIsNotReady() throws Exception {
    options =
        it -> it.voters("a", "b", "c").stateMachine("own", new KvMachine(StoreLimits.DEFAULT));
    start("a", "b", "c");
    assertEquals(ABC, voters("a"));
    options = it -> it.voters("a", "b", "c");
    lose("c");
    start("c");
    Thread.sleep(Duration.ofMinutes(1));

    assertEquals(1, report("a").missing().size());
    assertTrue(Health.ready(running.get("c")).reasons().getFirst().contains("taken over the vote"));
  }

  @Test
  void aTemporaryMemberInheritsNoVote() throws Exception {
    options = it -> it.expect(3);
    start("a", "b", "c");
    assertEquals(ABC, voters("a"));
    lose("c");
    start(member("c").temporary());
    Thread.sleep(Duration.ofMinutes(1));

    assertFalse(group("a").status().get().raft().configuration().votes(ids("c").getFirst()));
  }

  @Test
  void aNameThatWasRemovedHasNoVoteToInherit() throws Exception {
    start("a", "b", "c", "d");
    assertEquals(ABC, voters("d"));
    group("a").changeVoters(ids("d"), ids("c")).get();
    lose("c");
    start("c");
    awaitReady("c");
    Thread.sleep(Duration.ofMinutes(1));

    assertEquals(List.of("a", "b", "d"), voters("c"));
  }

  @Test
  void oneChangeReplacesAllVoters() throws Exception {
    start("a", "b", "c", "d", "e", "f");
    assertEquals(ABC, voters("f"));
    group("d").changeVoters(ids("d", "e", "f"), ids("a", "b", "c")).get();
    ABC.forEach(this::lose);

    assertEquals(List.of("d", "e", "f"), voters("f"));
  }

  @Test
  void aMemberWithoutAReplicaRemembersTheVoters() throws Exception {
    start("a", "b", "c");
    start(member("w").withoutReplica());
    running.get("w").keyValues().put("k", "v");
    Thread.sleep(Duration.ofSeconds(5));
    stop("w", "a", "b", "c");
    start(member("w").withoutReplica());

    assertEquals(ABC, report("w").voters().stream().map(Voter::name).sorted().toList());
  }

  @Test
  void aZoneWithMostVotesIsARiskOnceThereIsAnotherZone() throws Exception {
    for (String name : ABC) {
      start(member(name).tags(Map.of("zone", "east")));
    }
    assertEquals(ABC, voters("a"));
    assertEquals(List.of(), report("a").crowdedZones());
    start(member("d").tags(Map.of("zone", "west")));
    awaitReady("d");

    assertEquals(List.of("east"), report("d").crowdedZones());
  }

  @Test
  void aRestoreBeginsWithTheNamedVoters() throws Exception {
    start("a", "b", "c", "d");
    running.get("a").keyValues().put("first", "kept");
    awaitReady("a");
    Path backup = home.resolve("backup");
    try (OutputStream out = Files.newOutputStream(backup)) {
      var _ = group("a").backup(out);
    }
    Stream.of("a", "b", "c", "d").forEach(this::lose);
    for (String name : ABC) {
      Group.restore(backup, List.of(directory(name)), List.of(Node.identity(directory(name))));
    }
    start("d", "a", "b", "c");
    awaitReady("d");

    assertEquals(ABC, voters("d"));
    assertEquals(Optional.of("kept"), running.get("d").keyValues().get("first"));
  }

  @Test
  void aTemporaryMemberDoesNotBootstrapAStore() throws Exception {
    options = it -> it.expect(1);
    seeds = List.of("web");
    start(member("web").temporary());
    assertThrows(DcoreException.class, () -> voters("web"));
    start("a");

    assertEquals(List.of("a"), voters("web"));
  }

  @Test
  void contradictoryOptionsAreRefused() throws Exception {
    String id = Node.identity(directory("a")).toString();
    List<NodeBuilder> refused =
        List.of(
            member("a").temporary(),
            member("a").voters(id).temporary(),
            member("a").withoutReplica(),
            member("a").expect(2),
            member("d").lasting().temporary());

    refused.forEach(each -> assertThrows(IllegalArgumentException.class, each::start));
    assertThrows(IllegalArgumentException.class, () -> member("a").voters("a", id));
    assertThrows(IllegalArgumentException.class, () -> member("a").voters("a", "a"));
    Exception count = assertThrows(IllegalArgumentException.class, () -> member("a").voters("3"));
    assertTrue(count.getMessage().contains("--expect 3"), count::getMessage);
  }

  private NodeBuilder member(String name) {
    NodeBuilder builder = Node.builder().name(name).dataDirectory(directory(name));
    seeds.forEach(seed -> builder.seeds(address(seed)));
    return options.apply(builder.bind(address(name)));
  }

  private Path directory(String name) {
    return home.resolve(name + "-" + disks.getOrDefault(name, 0));
  }

  private static String address(String name) {
    return "127.0.0.1:" + (10_000 + Math.floorMod(name.hashCode(), 10_000));
  }

  private void start(String... names) throws Exception {
    for (String name : names) {
      start(member(name));
    }
  }

  private void start(NodeBuilder builder) throws Exception {
    Node node = builder.start();
    running.put(node.name(), node);
  }

  private void stop(String... names) {
    Stream.of(names).forEach(name -> running.remove(name).close());
  }

  /// Ends the member, and gives it an empty disk.
  private void lose(String name) {
    running.remove(name).halt();
    disks.merge(name, 1, Integer::sum);
  }

  private void awaitReady(String name) throws InterruptedException {
    for (int i = 0; i < 6_000 && !Health.ready(running.get(name)).ok(); i++) {
      Thread.sleep(10);
    }
    assertEquals(List.of(), Health.ready(running.get(name)).reasons());
  }

  private Group group(String name) {
    return running.get(name).group().orElseThrow();
  }

  private VotersReport report(String name) throws Exception {
    return running.get(name).ask(new VotersReport.Ask()).get();
  }

  private List<NodeId> ids(String... names) {
    return Stream.of(names).map(running::get).map(it -> it.members().getFirst().id()).toList();
  }

  /// Returns the voters' names, after checking that the store accepts a write.
  private List<String> voters(String at) throws Exception {
    running.get(at).keyValues().put("k", "v");
    awaitReady(at);
    return report(at).voters().stream().map(Voter::name).sorted().toList();
  }
}
