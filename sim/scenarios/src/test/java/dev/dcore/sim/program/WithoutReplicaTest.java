package dev.dcore.sim.program;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.kernel.chaos.Fault;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.internal.ports.AskOccupancy;
import dev.dcore.kernel.internal.raft.RaftConfig;
import dev.dcore.kernel.internal.replica.upstream.Upstream;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.etcd.WatchRequest;
import dev.dcore.kernel.internal.store.etcd.WatchResponse;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.WatchOptions;
import dev.dcore.node.Catalogue;
import dev.dcore.node.Configuration;
import dev.dcore.node.Group;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.Setting;
import dev.dcore.node.UpdateWatch;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.node.internal.base.metrics.Health;
import dev.dcore.node.internal.etcd.EtcdWatchStream;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.persistence.SimDisk;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests members without a replica. Voters are named `v1`, `v2`, and so on.
@Tag("slow")
class WithoutReplicaTest {
  private static final byte[] KEY = utf8("key");

  private final Map<String, Node> nodes = new TreeMap<>();
  private Path root = Path.of("");
  private Duration election = Duration.ofNanos(RaftConfig.DEFAULT.electionNanos());

  private void simulate(Simulated.Program program) {
    Simulated.run(
        1,
        () -> {
          Simulated.heal();
          root = Files.createTempDirectory("cluster");
          program.run();
        });
  }

  private Node start(String name, UnaryOperator<NodeBuilder> kind) throws Exception {
    String[] seeds =
        running().map(each -> each.address().toString()).limit(3).toArray(String[]::new);
    NodeBuilder builder =
        Node.builder().name(name).dataDirectory(root.resolve(name)).seeds(seeds).chaos(true);
    Node node = kind.apply(builder).start();
    nodes.put(name, node);
    return node;
  }

  private Stream<Node> running() {
    return nodes.values().stream().filter(each -> !each.whenDown().isDone());
  }

  private Node voter(String name) throws Exception {
    return start(name, builder -> builder.expect(3).electionTimeout(election));
  }

  private Node voters() throws Exception {
    voter("v1");
    voter("v2");
    return ready(voter("v3"));
  }

  private Node member(String name) throws Exception {
    return start(name, builder -> builder.withoutReplica().electionTimeout(election));
  }

  private static Node ready(Node node) throws Exception {
    Simulated.await(node.name() + " is not ready", ofMinutes(1), () -> Health.ready(node).ok());
    return node;
  }

  private Node upstream(Node member) {
    return Objects.requireNonNull(
        nodes.get(member.ask(new Upstream.Ask()).join().orElseThrow().name()));
  }

  private Node otherVoter(Node voter) {
    return Objects.requireNonNull(nodes.get(voter.name().equals("v1") ? "v2" : "v1"));
  }

  private static void lead(Node voter) throws Exception {
    NodeId id = voter.members().getFirst().id();
    Group group = voter.group().orElseThrow();
    if (!id.equals(group.status().get().raft().leader())) {
      group.transferLeadership(id).get();
    }
    Thread.sleep(ofSeconds(1));
  }

  private void inject(String fault) {
    running().forEach(node -> node.chaos().join(fault, Fault.parse(fault), ofMinutes(10)));
  }

  private static UpdateWatch watch(Node member, WatchOptions options) {
    return member.keyValues().bytes().watch(new KvWatch(KeyRange.ofPrefix(KEY), 0), options).join();
  }

  /// Returns the revisions of the changes that the watch delivers from now on; -1 for any gap.
  private static List<Long> revisions(UpdateWatch watch) {
    List<Long> seen = new CopyOnWriteArrayList<>();
    Thread.startVirtualThread(
        new FutureTask<>(
            () -> {
              for (KvUpdate next; (next = watch.poll(Duration.ofHours(1))) != null; ) {
                seen.add(next instanceof KvUpdate.Changes ? next.revision() : -1);
              }
              return seen;
            }));
    return seen;
  }

  /// Watches the key in each of the three ways that are resumed differently.
  private static List<List<Long>> watches(Node member) throws Exception {
    List<Long> throughEtcd = throughEtcd(member, CompletableFuture.completedFuture(null));
    return List.of(
        revisions(watch(member, WatchOptions.NONE)),
        revisions(watch(member, WatchOptions.NONE.withPreviousValues())),
        throughEtcd);
  }

  /// @param memory completes when the stream may take large changes
  private static List<Long> throughEtcd(Node member, CompletableFuture<Void> memory)
      throws Exception {
    List<Long> throughEtcd = new CopyOnWriteArrayList<>();
    EtcdWatchStream.Sink sink =
        new EtcdWatchStream.Sink() {
          @Override
          public boolean isReady() {
            return true;
          }

          @Override
          public void send(WatchResponse response) {
            response.events().forEach(each -> throughEtcd.add(each.kv().modRevision()));
          }

          @Override
          public CompletableFuture<Void> reserve(long bytes) {
            return memory;
          }

          @Override
          public void fail(EtcdFailed why) {
            throughEtcd.add(-1L);
          }
        };
    MemberNode.of(member)
        .etcd()
        .watch(sink)
        .request(WatchRequest.Create.of(KEY, new byte[0], 0))
        .join();
    Thread.sleep(ofSeconds(3));
    return throughEtcd;
  }

  private static void assertFails(String reason, Executable call) {
    String message = String.valueOf(assertThrows(Exception.class, call).getMessage());
    assertTrue(message.contains(reason), message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kill UP",
        "partition UP",
        "net ONE->UP --drop 100%;net TWO->UP --drop 100%",
        "net UP->m --drop 100%",
        "disk UP --fail-sync",
        "disk UP --slow 30s"
      })
  void writesWatchesAndLocksOutliveTheUpstream(String fault) {
    simulate(
        () -> {
          voters();
          Node member = ready(member("m"));
          Node first = upstream(member);
          List<List<Long>> watches = watches(member);
          // A leader's faults end in an election, which hides whether the member notices them.

          lead(fault.startsWith("partition") ? first : otherVoter(first));
          Grant lock = member.locks().lock("lock").acquire(ofSeconds(5));
          List<CompletableFuture<KvAnswer.Stored>> puts = new ArrayList<>();
          for (int i = 0; i < 60; i++) {
            puts.add(member.keyValues().bytes().put(KEY, KEY));
            if (i == 10) {
              List<String> others =
                  Stream.of("v1", "v2", "v3").filter(each -> !each.equals(first.name())).toList();
              String named =
                  fault
                      .replace("UP", first.name())
                      .replace("ONE", others.getFirst())
                      .replace("TWO", others.getLast());
              Stream.of(named.split(";")).forEach(this::inject);
            }
            Thread.sleep(i < 20 ? 1 : 200);
          }

          List<Long> written = puts.stream().map(each -> each.join().revision()).toList();
          Thread.sleep(ofSeconds(12));
          assertNotEquals(first, upstream(member));
          assertEquals(written.stream().sorted().toList(), written);
          assertEquals(Collections.nCopies(3, written), watches);
          assertTrue(lock.held());
        });
  }

  @Test
  void aLargeChangeStaysAtTheUpstreamUntilItsWatcherHasMemory() {
    simulate(
        () -> {
          voters();
          Node member = ready(member("m"));
          CompletableFuture<Void> memory = new CompletableFuture<>();
          List<Long> seen = throughEtcd(member, memory);
          var keys = member.keyValues().bytes();

          long small = keys.put(KEY, new byte[100]).join().revision();
          long large = keys.put(KEY, new byte[100_000]).join().revision();
          Thread.sleep(ofSeconds(3));
          assertEquals(List.of(small), seen);

          memory.complete(null);
          Thread.sleep(ofSeconds(3));
          assertEquals(List.of(small, large), seen);
        });
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "500; partition UP / OTHERS",
        "2000; partition UP / OTHERS",
        "3000; partition UP / OTHERS",
        "10000; partition UP / OTHERS",
        "3000; partition UP",
        "3000; net UP->m --drop 100%"
      })
  void itKeepsItsLocksAtAnyElectionTimeoutIfOnlyItsUpstreamIsCutOff(int millis, String fault) {
    simulate(
        () -> {
          election = Duration.ofMillis(millis);
          voters();
          Node member = ready(member("m"));
          Node first = upstream(member);
          lead(otherVoter(first));
          List<Grant> locks = new ArrayList<>();
          for (int i = 0; i < 4; i++) {
            locks.add(member.locks().lock("lock" + i).acquire(ofSeconds(5)));
            Thread.sleep(800);
          }
          List<String> others = new ArrayList<>(List.of("v1", "v2", "v3"));
          others.remove(first.name());

          inject(fault.replace("UP", first.name()).replace("OTHERS", String.join(",", others)));
          member.keyValues().bytes().put(KEY, KEY).get(4, TimeUnit.SECONDS);
          Thread.sleep(ofSeconds(15));

          assertTrue(locks.stream().allMatch(Grant::held));
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"kill LEADER", "partition LEADER / OTHERS", "disk LEADER --slow 2s"})
  void anElectionOrASlowLeaderDoesNotMoveIt(String fault) {
    simulate(
        () -> {
          election = ofSeconds(3);
          voters();
          Node member = ready(member("m"));
          Node first = upstream(member);
          Node leader = otherVoter(first);
          lead(leader);
          List<String> others = new ArrayList<>(List.of("v1", "v2", "v3"));
          others.remove(leader.name());

          inject(
              fault.replace("LEADER", leader.name()).replace("OTHERS", String.join(",", others)));
          CompletableFuture<?> put = member.keyValues().bytes().put(KEY, KEY);

          while (!put.isDone()) {
            Thread.sleep(50);
            assertEquals(first, upstream(member));
          }
        });
  }

  @Test
  void itLeavesAnUpstreamThatHearsTheLeaderButIsNotHeard() {
    simulate(
        () -> {
          voters();
          Node member = ready(member("m"));
          Node first = upstream(member);
          Node leader = otherVoter(first);
          lead(leader);
          inject("net " + first.name() + "->" + leader.name() + " --delay 20s");
          member.keyValues().put("key", "value");

          assertNotEquals(first, upstream(member));
        });
  }

  @Test
  void aQuietWatchResumesAfterItsHistoryWasCompacted() {
    simulate(
        () -> {
          Node voter = voters();
          Node member = ready(member("m"));
          List<List<Long>> watches = watches(member);
          voter.keyValues().put("other", "1");
          voter.keyValues().put("other", "2");
          MemberNode.of(voter)
              .etcd()
              .compact(voter.keyValues().bytes().put(utf8("other"), KEY).join().revision())
              .join();
          Thread.sleep(ofSeconds(3));
          upstream(member).halt();

          long revision = member.keyValues().bytes().put(KEY, KEY).join().revision();
          Thread.sleep(ofSeconds(1));
          assertEquals(Collections.nCopies(3, List.of(revision)), watches);
        });
  }

  @Test
  void aWorkerIsWokenForAJobThatArrivedBetweenTwoUpstreams() {
    simulate(
        () -> {
          voters();
          Node member = ready(member("m"));
          var taken = member.queue("jobs", String.class).take(1, ofMinutes(1), ofSeconds(30));
          Thread.sleep(ofSeconds(1));
          Node first = upstream(member);
          inject("net " + first.name() + "->m --drop 100%");
          first.queue("jobs", String.class).put("job").join();

          assertEquals("job", taken.get(10, TimeUnit.SECONDS).getFirst().body());
        });
  }

  @Test
  void theLimitOfWaitersCountsQueuesInsteadOfWatches() {
    simulate(
        () -> {
          Node voter = start("v1", NodeBuilder::voters);
          for (String name : List.of("a", "b")) {
            var _ =
                ready(member(name))
                    .queue("jobs", String.class)
                    .take(1, ofMinutes(1), ofSeconds(30));
          }
          Thread.sleep(ofSeconds(1));

          assertTrue(
              voter
                  .ask(new AskOccupancy())
                  .get()
                  .contains(new Occupancy("awaited_names", 1, 1_000)));
        });
  }

  @Test
  void itWaitsForTheBootstrapAndFollowsWhenAllVotersAreReplaced() {
    simulate(
        () -> {
          voter("v1");
          voter("v2");
          Node member = start("m", builder -> builder.withoutReplica().expect(3));
          assertFails("the replicated store has not begun", () -> member.keyValues().put("a", "b"));
          assertFalse(Health.ready(member).ok());
          voter("v3");
          List<Long> seen = revisions(watch(ready(member), WatchOptions.NONE));
          for (int i = 1; i <= 3; i++) {
            Node next = ready(voter("v" + (i + 3)));
            Node old = Objects.requireNonNull(nodes.get("v" + i));
            member
                .group()
                .orElseThrow()
                .changeVoters(
                    List.of(next.members().getFirst().id()), List.of(old.members().getFirst().id()))
                .get();
            old.close();
            member.keyValues().put("key", "value");
          }

          Simulated.await("a change is missing", ofSeconds(5), () -> seen.size() == 3);
          List<NodeId> self = List.of(member.members().getFirst().id());
          assertFails(
              "m is a member without a replica",
              () -> member.group().orElseThrow().changeVoters(self, List.of()).get());
        });
  }

  @Test
  void itRefusesAnotherStoreEvenAfterARestart() {
    simulate(
        () -> {
          Node first = start("v1", NodeBuilder::voters);
          Node member = ready(member("m"));
          Node other = ready(start("v2", NodeBuilder::voters));
          first.close();
          member.close();
          Node restarted = member("m");

          assertFails(
              "v2 cannot serve it: it holds another store",
              () -> restarted.keyValues().put("a", "b"));
          assertEquals(Optional.empty(), other.keyValues().get("a"));
        });
  }

  private void backUp(Node voter) throws Exception {
    try (OutputStream out = Files.newOutputStream(root.resolve("backup"))) {
      voter.group().orElseThrow().backup(out);
    }
  }

  private Node restore(String name) throws Exception {
    Path directory = root.resolve(name);
    Group.restore(root.resolve("backup"), List.of(directory), List.of(Node.identity(directory)));
    return start(name, NodeBuilder::voters);
  }

  @Test
  void itUsesNoRestoredStoreUntilTheOldOneIsGivenUp() {
    simulate(
        () -> {
          Node voter = start("v1", NodeBuilder::voters);
          Node member = ready(member("m"));
          Setting<Integer> limit = limit(member, _ -> "");
          backUp(voter);
          voter.configuration().set("limit", utf8("7"));
          restore("trial");
          Thread.sleep(ofSeconds(15));

          assertFails(
              "other nodes have restored the store", () -> member.keyValues().put("a", "b"));
          assertEquals(7, limit.get());
          voter.halt();
          Simulated.await("it does not follow", ofMinutes(1), () -> limit.get() == 0);
        });
  }

  @Test
  void itKeepsRunningIfItsDiskHasNoRoomForTheListOfVoters() {
    simulate(
        () -> {
          ready(start("v1", builder -> builder.expect(1)));
          Node member = member("m");
          member.keyValues().put("a", "a");
          SimDisk disk = World.current().simulation().processes().getLast().disk();
          disk.capacity(0);
          assertFalse(disk.image().containsKey("service-store-holders.1"));
          Thread.sleep(ofSeconds(30));

          member.keyValues().put("a", "b");
          member.halt();
          disk.capacity(Long.MAX_VALUE);
          assertEquals(Optional.of("b"), ready(member("m")).keyValues().get("a"));
        });
  }

  @Test
  void itFollowsARestoreAlthoughItsDiskIsFull() {
    simulate(
        () -> {
          Node voter = start("v1", builder -> builder.expect(1));
          Node member = ready(member("m"));
          backUp(voter);
          Thread.sleep(ofSeconds(10));
          inject("disk m --full");
          voter.close();
          Node restored = ready(restore("v1"));
          Thread.sleep(ofSeconds(5));

          member.keyValues().put("a", "b");
          assertEquals(Optional.of("b"), restored.keyValues().get("a"));
        });
  }

  @Test
  void itCatchesUpAfterItWasCutOffForLongerThanItsSessionLasts() {
    simulate(
        () -> {
          Node voter = voters();
          Node member = ready(member("m"));
          Setting<Integer> limit = limit(member, value -> value == 8 ? "too high" : "");
          member.services().register("web", 80, () -> true);
          assertEquals(List.of(), member.services().healthy("db"));
          List<List<Long>> watches = watches(member);
          running().forEach(it -> it.chaos().join("cut", Fault.parse("partition m"), ofMinutes(1)));
          Thread.sleep(ofSeconds(45));
          assertEquals(List.of(), voter.services().healthy("web"));
          voter.configuration().set("limit", utf8("7"));
          voter.services().register("db", 81, () -> true);
          long revision = voter.keyValues().bytes().put(KEY, KEY).join().revision();
          Thread.sleep(ofSeconds(50));

          assertEquals(7, limit.get());
          assertEquals(1, member.services().healthy("db").size());
          assertEquals(1, voter.services().healthy("web").size());
          assertEquals(Collections.nCopies(3, List.of(revision)), watches);
          assertFails("m refuses", () -> voter.configuration().set("limit", utf8("8")));
        });
  }

  @Test
  void aRestoreIsReportedToWatchersAndBringsARemovedInstanceBack() {
    simulate(
        () -> {
          Node voter = start("v1", NodeBuilder::voters);
          Node member = ready(member("m"));
          member.services().register("web", 80, () -> true);
          List<Long> seen = revisions(watch(member, WatchOptions.NONE));
          backUp(voter);
          member.services().remove("web");
          Thread.sleep(ofMinutes(16));
          voter.close();
          Catalogue restored = ready(restore("v1")).services();
          Thread.sleep(ofSeconds(30));

          assertEquals(List.of(-1L), seen);
          assertEquals(1, restored.healthy("web").size());
        });
  }

  @Test
  void aDirectoryCanGainAReplicaButNotAbandonOne() {
    simulate(
        () -> {
          voters().keyValues().put("key", "kept");
          ready(member("m")).close();
          Node replica = ready(voter("m"));
          assertEquals(Map.of(), replica.tags());
          replica.close();

          assertFails("holds a store", () -> member("m"));
          assertTrue(
              ready(voter("m")).keyValues().bytes().get(KEY, ReadLevel.LOCAL).join().isPresent());
        });
  }

  @Test
  void aStoppedStoreIsReportedWithItsCause() {
    simulate(
        () -> {
          voters();
          Node member = ready(member("m"));
          inject("disk v1 --fail-sync");
          inject("disk v2 --fail-sync");

          assertFails("the replica has stopped", () -> member.keyValues().put("a", "b"));
          assertFalse(Health.ready(member).ok());
        });
  }

  @Test
  void largeValuesAndLargeEtcdReadsArriveWhole() {
    simulate(
        () -> {
          start("v1", NodeBuilder::voters);
          Node member = ready(member("m"));
          String value = "0123456".repeat(70_000);
          for (int i = 0; i < 6; i++) {
            member.keyValues().put("key" + i, value);
          }
          var all =
              MemberNode.of(member).etcd().range(EtcdRequest.Range.of(KEY, utf8("l"), 0, 0)).join();
          UpdateWatch watch = watch(member, WatchOptions.NONE.withPreviousValues());
          member.keyValues().bytes().deleteAll(KEY, 6).join();

          assertEquals(6, all.kvs().size());
          var deleted = assertInstanceOf(KvUpdate.Changes.class, watch.poll(ofSeconds(5)));
          assertEquals(6, deleted.changes().size());
          deleted
              .changes()
              .forEach(
                  each -> assertArrayEquals(utf8(value), each.previous().orElseThrow().value()));
        });
  }

  private static Setting<Integer> limit(Node node, Function<Integer, String> validator) {
    return node.configuration().setting("limit", Integer.class, 0, validator);
  }

  @Test
  void aNewcomerVetoesAPendingChangeAndADeadProposersChangeIsDecided() {
    simulate(
        () -> {
          start("v1", NodeBuilder::voters);
          Node proposer = ready(member("a"));
          Node newcomer = ready(member("b"));
          Semaphore votes = new Semaphore(0);
          Setting<Integer> slow =
              limit(
                  ready(member("c")),
                  value -> {
                    votes.acquireUninterruptibly(value == 0 ? 0 : 1);
                    return "";
                  });
          var vetoed = new FutureTask<>(() -> proposer.configuration().set("limit", utf8("1")));
          Thread.startVirtualThread(vetoed);
          Thread.sleep(ofSeconds(1));
          assertTrue(limit(newcomer, value -> value == 1 ? "too low" : "").known());
          assertFails("b refuses", vetoed::get);

          Thread.startVirtualThread(
              new FutureTask<>(() -> proposer.configuration().set("limit", utf8("2"))));
          Thread.sleep(ofSeconds(1));
          proposer.halt();
          votes.release(10);
          Simulated.await("nobody decides", ofSeconds(25), () -> slow.get() == 2);
        });
  }

  @Test
  void otherMembersVotesAndInstancesDoNotReachIt() {
    simulate(
        () -> {
          Node voter = start("v1", NodeBuilder::voters);
          Node member = ready(member("m"));
          Setting<Integer> limit = limit(member, _ -> "");
          member.services().register("web", 1, () -> true);
          Thread.sleep(ofSeconds(10));
          long before = member.traffic().framesReceived().bytes();
          String padding = "x".repeat(2_000);
          for (int i = 2; i <= 30; i++) {
            voter.services().register("web", i, () -> true);
            voter.keyValues().put("dcore/service/web/gone/10.0.0.1:" + i, padding);
            new Configuration(voter.keyValues().bytes().store(), padding + i)
                .setting("limit", Integer.class, 0);
          }
          voter.configuration().set("limit", utf8("7"));
          Simulated.await("the change does not arrive", ofSeconds(1), () -> limit.get() == 7);

          long received = member.traffic().framesReceived().bytes() - before;
          assertTrue(received < 20_000, received + " bytes");
          assertEquals(30, member.services().healthy("web").size());
        });
  }

  @Test
  void membersSpreadOverTheReplicasAndReturnAfterARestart() {
    simulate(
        () -> {
          voters();
          List<Node> members = new ArrayList<>();
          for (int i = 0; i < 9; i++) {
            members.add(ready(member("m" + i)));
          }
          Supplier<List<String>> upstreams =
              () -> members.stream().map(each -> upstream(each).name()).toList();
          List<String> before = upstreams.get();
          assertTrue(new TreeSet<>(before).size() > 1, before::toString);

          upstream(members.getFirst()).halt();
          Thread.sleep(ofSeconds(10));
          assertNotEquals(before, upstreams.get());
          voter(before.getFirst());
          Simulated.await(
              "the members stay away", ofMinutes(3), () -> before.equals(upstreams.get()));
        });
  }
}
