package dev.dcore.sim.program;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.raft.QuorumPolicy;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.QuotaMachine;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.EtcdLimits;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.DeleteRange;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Put;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Range;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.kernel.internal.store.etcd.EtcdRules;
import dev.dcore.kernel.internal.store.etcd.KeyValue;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.UnknownCommand;
import dev.dcore.kernel.store.UnknownQuery;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.node.internal.etcd.EtcdMembers;
import dev.dcore.node.internal.etcd.EtcdService;
import dev.dcore.node.internal.store.ReplicaGroup;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.persistence.SimDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests etcd's keys, leases and status on complete nodes.
@Tag("slow")
@ExtendWith(InSimulator.class)
class EtcdServiceTest {
  private static final byte[] KEY = utf8("key");
  private static final byte[] NUL = {0};

  @Test
  void aFollowersSerializableReadSeesTheWritesThatItAcknowledged() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    EtcdService etcd = MemberNode.of(cluster.node(cluster.leader() % 3 + 1)).etcd();
    for (int i = 0; i < 20; i++) {
      long revision = etcd.put(Put.of(KEY, NUL, 0)).get().revision();

      assertEquals(revision, etcd.range(serializable()).get().kvs().getFirst().modRevision());
    }
  }

  @Test
  void aFollowersHeadersAreNoOlderThanTheWritesThatItAcknowledged() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    EtcdService etcd = MemberNode.of(cluster.node(cluster.leader() % 3 + 1)).etcd();
    for (int i = 0; i < 20; i++) {
      long revision = etcd.put(Put.of(KEY, NUL, 0)).get().revision();

      assertEquals(revision, etcd.members().status().get().revision());
      assertEquals(revision, etcd.members().list().get().revision());
      assertEquals(revision, etcd.members().alarms().get().revision());
    }
  }

  @Test
  void aRestartedNodeServesNoStaleReadBeforeItHasCaughtUp() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    int late = cluster.leader() % 3 + 1;
    EtcdService etcd = MemberNode.of(cluster.node(cluster.leader())).etcd();
    etcd.put(Put.of(KEY, NUL, 0)).get();
    MemberNode.of(cluster.node(late)).etcd().range(Range.of(KEY)).get();
    cluster.kill(late);
    etcd.deleteRange(DeleteRange.of(KEY)).get();

    assertEquals(
        0, MemberNode.of(cluster.restart(late)).etcd().range(serializable()).get().count());
  }

  @Test
  void aReplicaThatIsSlowToOpenHasNotCaughtUp() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    int late = cluster.leader() % 3 + 1;
    SimDisk disk = World.current().simulation().processes().get(late - 1).disk();
    cluster.cutOff(late); // So that the restart returns at once.
    EtcdService etcd = MemberNode.of(cluster.restart(late)).etcd();
    disk.hang();
    CompletableFuture<?> caughtUp = etcd.caughtUp();

    Thread.sleep(Duration.ofSeconds(20));
    assertFalse(caughtUp.isDone());

    disk.answer();
    cluster.heal();
    caughtUp.get();
    assertEquals(0, etcd.range(serializable()).get().count());
  }

  @Test
  void aMemberThatNoClientHasCalledServesSerializableReadsWithoutAMajority() throws Exception {
    LocalCluster cluster = withLastNode(new EarlierRelease(2));
    EtcdService spare = MemberNode.of(cluster.node(2)).etcd();
    Thread.sleep(Duration.ofSeconds(3)); // Its first checks find the store not upgraded.
    cluster.kill(3);
    cluster.restart(3);
    MemberNode.of(cluster.awaitHealthy().node(1)).etcd().put(Put.of(KEY, NUL, 0)).get();
    Thread.sleep(Duration.ofSeconds(1));

    cluster.kill(1);
    cluster.kill(3);

    assertEquals(1, spare.range(serializable()).get().count());
  }

  @Test
  void aMemberThatRestartsWithoutAMajorityIsLiveButServesNoKeys() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    List.of(1, 2, 3).forEach(cluster::kill);
    EtcdService alone = MemberNode.of(cluster.restart(1)).etcd();

    alone.live().get();
    alone.caughtUp().get();
    assertFails(EtcdError.NO_LEADER, alone.range(serializable()));
  }

  @Test
  void anotherStoreGrantsOtherLeases() throws Exception {
    TreeSet<Long> ids = new TreeSet<>();
    for (int store = 0; store < 2; store++) {
      try (LocalCluster cluster = LocalCluster.start(1)) {
        EtcdService etcd = MemberNode.of(cluster.node(1)).etcd();
        for (int i = 0; i < 10; i++) {
          assertTrue(ids.add(etcd.leaseGrant(0, 60).get().id()));
          etcd.elections().lock(utf8("lock" + i), 0).get();
        }
        ids.addAll(etcd.leaseList().get().ids());
      }
    }

    assertEquals(40, ids.size());
    assertTrue(ids.first() > 0);
  }

  /// `etcdctl make-mirror` replays a range deletion as such a transaction.
  @Test
  void deletionsDoNotCountTowardsTheStepsOfAnUnconditionalTransaction() throws Exception {
    EtcdService etcd = MemberNode.of(LocalCluster.start(1).node(1)).etcd();
    List<EtcdRequest.Op> steps = new ArrayList<>();
    for (int i = 0; i < 25_000; i++) {
      steps.add(DeleteRange.of(utf8("key/" + i)));
    }
    steps.add(Put.of(KEY, NUL, 0));
    etcd.put(Put.of(utf8("key/1234"), NUL, 0)).get();

    EtcdResponse.Txn done = etcd.txn(unconditional(steps)).get();

    assertEquals(steps.size(), done.responses().size());
    assertEquals(1, ((EtcdResponse.DeleteRange) done.responses().get(1_234)).deleted());
    List<KeyValue> left = etcd.range(Range.of(NUL, NUL, 0, 0)).get().kvs();
    assertEquals(List.of(done.revision()), left.stream().map(KeyValue::modRevision).toList());
    steps.addFirst(Put.of(utf8("key/24999"), NUL, 0));
    assertFails(EtcdError.DUPLICATE_KEY, etcd.txn(unconditional(steps)));
    assertFails(
        EtcdError.TOO_MANY_OPS, etcd.txn(unconditional(Collections.nCopies(129, Range.of(KEY)))));
  }

  private static EtcdRequest.Txn unconditional(List<EtcdRequest.Op> steps) {
    return new EtcdRequest.Txn(List.of(), steps, List.of());
  }

  @Test
  void theLargestRequestSurvivesTheLogASnapshotAndARestart() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    int late = cluster.leader() % 3 + 1;
    int writer = late % 3 + 1;
    EtcdService etcd = MemberNode.of(cluster.node(writer)).etcd();
    byte[] key = new byte[EtcdRules.KEY_BYTES_MAX];
    byte[] value = new byte[EtcdRules.REQUEST_BYTES_MAX - key.length - 16];
    etcd.put(Put.of(key, value, 0)).get();
    assertFails(EtcdError.REQUEST_TOO_LARGE, etcd.put(Put.of(key, new byte[value.length + 16], 0)));
    cluster.kill(late);
    value[7] = 7;
    assertTrue(etcd.put(new Put(key, value, 0, true, false, false)).get().prevKv() != null);
    for (Node node : cluster.running()) {
      node.group().orElseThrow().compact().get();
    }

    cluster.restart(late);
    cluster.awaitHealthy();
    cluster.kill(writer);
    cluster.restart(writer);

    for (Node node : cluster.awaitHealthy().nodes()) {
      EtcdResponse.Range found = MemberNode.of(node).etcd().range(Range.of(key)).get();
      assertArrayEquals(value, found.kvs().getFirst().value());
      var item = node.keyValues().bytes().get(key, ReadLevel.LINEARIZABLE).get();
      assertArrayEquals(value, item.orElseThrow().value());
    }
  }

  @Test
  void raisedLimitsHoldThroughAFollowerAndARestart() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    int follower = cluster.leader() % 3 + 1;
    EtcdService etcd = MemberNode.of(cluster.node(follower)).etcd(EtcdLimits.LARGEST);
    byte[] value = new byte[EtcdLimits.LARGEST.requestBytesMax() - 16];
    etcd.put(Put.of(KEY, value, 0)).get();
    value[7] = 7;
    assertTrue(etcd.put(new Put(KEY, value, 0, true, false, false)).get().prevKv() != null);
    assertFails(EtcdError.REQUEST_TOO_LARGE, etcd.put(Put.of(KEY, new byte[value.length + 16], 0)));
    assertEquals(1_000, etcd.txn(conditionalPuts(1_000)).get().responses().size());

    cluster.kill(follower);
    cluster.restart(follower);

    for (Node node : cluster.awaitHealthy().nodes()) {
      EtcdService plain = MemberNode.of(node).etcd();
      assertArrayEquals(value, plain.range(Range.of(KEY)).get().kvs().getFirst().value());
      var item = node.keyValues().bytes().get(KEY, ReadLevel.LINEARIZABLE).get();
      assertArrayEquals(value, item.orElseThrow().value());
      assertFails(EtcdError.TOO_MANY_OPS, plain.txn(conditionalPuts(1_000)));
    }
    etcd = MemberNode.of(cluster.node(follower)).etcd(EtcdLimits.LARGEST);
    assertArrayEquals(
        value, etcd.put(new Put(KEY, NUL, 0, true, false, false)).get().prevKv().value());
  }

  @Test
  void raisedLimitsWaitForTheLastReplicasUpgrade() throws Exception {
    LocalCluster cluster = withLastNode(new EarlierRelease(4));
    EtcdService etcd = MemberNode.of(cluster.node(2)).etcd(EtcdLimits.LARGEST);
    etcd.put(Put.of(KEY, NUL, 0)).get();

    assertFails(EtcdError.REFUSED, etcd.txn(conditionalPuts(129)));
    EtcdFailed failed = assertFails(EtcdError.REFUSED, etcd.put(Put.of(KEY, new byte[2 << 20], 0)));

    assertTrue(failed.text().endsWith("upgrade all agents"), failed.text());
  }

  private static EtcdRequest.Txn conditionalPuts(int count) {
    List<EtcdRequest.Op> puts = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      puts.add(Put.of(utf8("many/" + i), NUL, 0));
    }
    return new EtcdRequest.Txn(List.of(), puts, List.of(Range.of(KEY)));
  }

  @Test
  void readsThatAreTooLargeForTheLoopAreAnswered() throws Exception {
    EtcdService etcd = MemberNode.of(LocalCluster.start(1).node(1)).etcd();
    long revision = 0;
    for (int txn = 0; txn < 20; txn++) {
      List<EtcdRequest.Op> puts = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        puts.add(Put.of(utf8(txn + "/" + i), new byte[2_000], 0));
      }
      revision = etcd.txn(new EtcdRequest.Txn(List.of(), puts, List.of())).get().revision();
    }
    var all = etcd.range(Range.of(NUL, NUL, 0, 0));
    var page = etcd.range(Range.of(NUL, NUL, 10, 0));

    assertEquals(2_000, all.get().kvs().size());
    assertEquals(2_000, page.get().count());
    etcd.deleteRange(new DeleteRange(NUL, NUL, false)).get();
    assertEquals(2_000, etcd.range(Range.of(NUL, NUL, 0, revision)).get().kvs().size());
  }

  /// All responses that are built in one step are held in memory at the same time.
  @Test
  void onlyAFewOfManyLargeResponsesAreMadeInOneStep() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    EtcdService etcd = MemberNode.of(cluster.node(cluster.leader())).etcd();
    byte[] value = new byte[50_000];
    etcd.put(Put.of(KEY, value, 0)).get();
    EtcdRequest.Op count = Put.of(NUL, NUL, 0);
    for (var steps :
        List.of(List.<EtcdRequest.Op>of(Range.of(KEY)), List.of(Range.of(KEY), count))) {
      AtomicInteger answered = new AtomicInteger();
      List<CompletableFuture<EtcdResponse.Txn>> calls = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        calls.add(
            etcd.txn(new EtcdRequest.Txn(List.of(), steps, List.of()))
                .whenComplete((_, _) -> answered.incrementAndGet()));
      }
      CompletableFuture<?> small =
          steps.size() == 1 ? etcd.range(Range.of(NUL)) : etcd.leaseGrant(0, 60);

      int first = small.thenApply(_ -> answered.get()).get();

      assertTrue(first < 50, first + " came before a small one");
      for (var call : calls) {
        var found = (EtcdResponse.Range) call.get().responses().getFirst();
        assertArrayEquals(value, found.kvs().getFirst().value());
      }
    }
    assertEquals(100, etcd.range(Range.of(NUL)).get().kvs().getFirst().version());
  }

  @Test
  void aMemberWhoseReplicaHasStoppedSendsLargeReadsElsewhere() throws Exception {
    AtomicInteger started = new AtomicInteger();
    LocalCluster cluster =
        LocalCluster.start(
            3, node -> node.stateMachine("stopping", new Stopping(started.incrementAndGet() == 3)));
    EtcdService etcd = MemberNode.of(cluster.node(3)).etcd();
    etcd.put(Put.of(utf8("a"), new byte[1 << 20], 0)).get();
    etcd.put(Put.of(utf8("b"), new byte[1 << 20], 0)).get();

    cluster.node(1).stateMachine("stopping").submit(NUL).get();

    assertEquals(1, etcd.range(Range.of(utf8("a"))).get().count());
    assertFails(EtcdError.STOPPED, etcd.range(Range.of(NUL, NUL, 0, 0)));
  }

  @Test
  void aLeaseOutlivesItsLeaderWhileItIsRenewed() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    int leader = cluster.leader();
    EtcdService etcd = MemberNode.of(cluster.node(leader % 3 + 1)).etcd();
    long lease = etcd.leaseGrant(0, 3).get().id();
    etcd.put(Put.of(KEY, NUL, lease)).get();
    cluster.kill(leader);
    for (int i = 0; i < 6; i++) {
      assertEquals(3, etcd.leaseKeepAlive(lease).get().ttlSeconds());
      Thread.sleep(Duration.ofSeconds(1));
    }
    assertArrayEquals(KEY, etcd.leaseTimeToLive(lease, true).get().keys().getFirst());
    assertEquals(List.of(lease), etcd.leaseList().get().ids());

    assertEquals(0, Awaited.value(() -> etcd.range(Range.of(KEY)).get().count(), n -> n == 0));
    assertEquals(-1, etcd.leaseTimeToLive(lease, true).get().ttlSeconds());
  }

  @Test
  void aNativeCompareAndSetKeepsALeaseWithANegativeId() throws Exception {
    Node node = LocalCluster.start(1).node(1);
    EtcdService etcd = MemberNode.of(node).etcd();
    for (long lease : List.of(-1L, Long.MIN_VALUE, Long.MAX_VALUE)) {
      etcd.leaseGrant(lease, 600).get();
      etcd.put(Put.of(KEY, NUL, lease)).get();

      assertTrue(node.keyValues().bytes().compareAndSet(KEY, NUL, KEY).get().succeeded());

      assertEquals(lease, etcd.range(Range.of(KEY)).get().kvs().getFirst().lease());
      etcd.leaseRevoke(lease).get();
      assertEquals(0, etcd.range(Range.of(KEY)).get().count());
    }
  }

  @Test
  void aWriteThatTheQuorumPolicyBlocksDoesNotReportALostLeader() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    int leader = cluster.leader();
    EtcdService etcd = MemberNode.of(cluster.node(leader % 3 + 1)).etcd();
    etcd.put(Put.of(KEY, NUL, 0)).get();
    ((ReplicaGroup) cluster.node(leader).group().orElseThrow())
        .setPolicy(QuorumPolicy.parse("zones=2"), true)
        .get();
    Thread.sleep(Duration.ofSeconds(10));
    assertFails(EtcdError.REFUSED, etcd.put(Put.of(KEY, NUL, 0)));
  }

  @Test
  void onlyATimeoutLeavesOpenWhetherAWriteHappened() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    int leader = cluster.leader();
    EtcdService etcd = MemberNode.of(cluster.node(leader)).etcd();
    etcd.put(Put.of(KEY, NUL, 0)).get();
    cluster.kill(leader % 3 + 1);
    cluster.kill((leader + 1) % 3 + 1);

    assertFails(EtcdError.TIMEOUT, etcd.put(Put.of(KEY, NUL, 0)));
    assertFalse(etcd.hasLeader());
    assertEquals(1, etcd.range(serializable()).get().count());
    assertFails(EtcdError.NO_LEADER, etcd.range(Range.of(KEY)));
    var inFlight = etcd.put(Put.of(KEY, NUL, 0));
    cluster.kill(leader);
    assertFails(EtcdError.TIMEOUT, inFlight);
    assertFails(EtcdError.STOPPED, etcd.put(Put.of(KEY, NUL, 0)));
  }

  @Test
  void aFullStoreRaisesTheAlarmUntilKeysAreDeleted() throws Exception {
    LocalCluster cluster = withLastNode(store(StoreLimits.DEFAULT.withStateBytes(3 << 20)));
    EtcdService etcd = MemberNode.of(cluster.node(cluster.leader())).etcd();
    assertFalse(etcd.members().alarms().get().noSpace());
    byte[] value = new byte[700 << 10];
    for (String key : List.of("a", "b", "c", "d")) {
      etcd.put(Put.of(utf8(key), value, 0)).get();
    }

    assertFails(EtcdError.NO_SPACE, etcd.put(Put.of(utf8("e"), value, 0)));
    assertTrue(Awaited.value(() -> etcd.members().alarms().get().noSpace(), full -> full));
    etcd.deleteRange(new DeleteRange(utf8("b"), NUL, false)).get();
    assertFalse(Awaited.value(() -> etcd.members().alarms().get().noSpace(), full -> !full));
  }

  @Test
  void concurrentPutsAtAFollowerStopExactlyAtAQuota() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    var follower = cluster.node(cluster.leader() % 3 + 1);
    EtcdService etcd = MemberNode.of(follower).etcd();
    etcd.put(Put.of(utf8("other"), utf8("v"), 0)).get();
    byte[] quota = QuotaMachine.COMMANDS.encode(new QuotaMachine.SetLimit("team/", 2 * 135));
    follower.group().orElseThrow().submit(NamedMachines.request(QuotaMachine.NAME, quota)).get();

    var puts =
        List.of("team/1", "team/2", "team/3").stream()
            .map(key -> etcd.put(Put.of(utf8(key), utf8("v"), 0)))
            .toList();

    puts.get(0).get();
    puts.get(1).get();
    assertFails(EtcdError.NO_SPACE, puts.get(2));
    assertFalse(etcd.members().alarms().get().noSpace());
  }

  @Test
  void membersAgreeOnTheClusterItsLeaderAndItsMembers() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    EtcdService leader = MemberNode.of(cluster.node(cluster.leader())).etcd();
    EtcdService other = MemberNode.of(cluster.node(cluster.leader() % 3 + 1)).etcd();
    cluster.node(cluster.leader()).tags(Map.of(EtcdMembers.URL_TAG, "http://127.0.0.1:2379"));

    EtcdMembers.Status status = other.members().status().get();
    List<EtcdMembers.Entry> members =
        Awaited.value(
            () -> other.members().list().get().members(),
            all -> all.stream().anyMatch(each -> !each.clientUrls().isEmpty()));

    assertEquals(leader.header(1).memberId(), status.leader());
    assertEquals(leader.header(1).clusterId(), other.header(1).clusterId());
    assertEquals(status.raftTerm(), other.header(1).raftTerm());
    assertEquals(List.of(), status.errors());
    assertEquals(3, members.size());
    for (EtcdMembers.Entry each : members) {
      assertEquals(each.id() == status.leader() ? 1 : 0, each.clientUrls().size());
    }
  }

  @Test
  void storesWithOneLabelHaveTheirOwnClusterIdsWhichSurviveARestart() throws Exception {
    TreeSet<Long> ids = new TreeSet<>();
    for (int store = 1; store <= 2; store++) {
      // The simulator derives a process's seed from its name.
      String name = "store" + store + "-";
      AtomicInteger started = new AtomicInteger();
      try (LocalCluster cluster =
          LocalCluster.start(3, node -> node.name(name + started.getAndIncrement() % 3))) {
        ids.addAll(clusterIds(cluster.nodes()));
        List.of(1, 2, 3).forEach(cluster::kill);
        ids.addAll(clusterIds(List.of(cluster.restart(1), cluster.restart(2))));
      }
      assertEquals(store, ids.size(), ids.toString());
    }
    assertTrue(ids.first() > 0);
  }

  @Test
  void anUpgradedStoreKeepsTheClusterIdThatItsClientsKnow() throws Exception {
    LocalCluster cluster = withLastNode(new EarlierRelease(4));
    byte[] label = utf8(cluster.node(1).cluster().label());
    long known = UUID.nameUUIDFromBytes(label).getMostSignificantBits() & Long.MAX_VALUE;
    assertEquals(List.of(known), clusterIds(List.of(cluster.node(1))));

    cluster.kill(3);
    cluster.restart(3);
    cluster.awaitHealthy();
    Thread.sleep(Duration.ofSeconds(3)); // The leader allows the new version.

    assertEquals(List.of(known, known, known), clusterIds(cluster.nodes()));
  }

  /// Starts all services before calling any of them, so that their proposals race.
  private static List<Long> clusterIds(List<Node> nodes) throws Exception {
    List<Long> ids = new ArrayList<>();
    for (EtcdService each : nodes.stream().map(one -> MemberNode.of(one).etcd()).toList()) {
      ids.add(each.header(each.range(Range.of(KEY)).get().revision()).clusterId());
    }
    return ids;
  }

  @Test
  void anUpgradedStoreDoesNotWaitForAVoterThatStaysDown() throws Exception {
    LocalCluster cluster = withLastNode(new EarlierRelease(2));
    cluster.node(1).keyValues().put("key", "old");
    for (int number = 1; number <= 3; number++) {
      cluster.kill(number);
    }
    cluster.restart(1);
    cluster.restart(2);

    assertTrue(cluster.node(1).keyValues().compareAndSet("key", "old", "new").set());
    MemberNode.of(cluster.node(1)).etcd().put(Put.of(KEY, NUL, 0)).get();
  }

  @Test
  void callsAreRefusedUntilTheLastReplicaIsUpgraded() throws Exception {
    LocalCluster cluster = withLastNode(new EarlierRelease(2));
    EtcdService etcd = MemberNode.of(cluster.node(2)).etcd();
    assertFails(EtcdError.NOT_UPGRADED, etcd.put(Put.of(KEY, NUL, 0)));
    assertFails(EtcdError.NOT_UPGRADED, etcd.range(Range.of(KEY)));
    assertFails(EtcdError.NOT_UPGRADED, etcd.leaseKeepAlive(1));

    cluster.kill(3);
    cluster.restart(3);
    cluster.awaitHealthy();

    etcd.put(Put.of(KEY, utf8("new"), 0)).get();
    byte[] value = etcd.range(Range.of(KEY)).get().kvs().getFirst().value();
    assertEquals("new", new String(value, UTF_8));
  }

  @Test
  void anotherCoordinatorIsRefusedInOneSentence() throws Exception {
    try (Node node = Node.builder().name("alone").start()) {
      assertEquals(
          "etcd's API needs a replica of the Raft store, and the coordinator is gossip: use raft"
              + " (--expect, NodeBuilder.expect)",
          assertThrows(IllegalStateException.class, () -> MemberNode.of(node).etcd()).getMessage());
    }
  }

  static EtcdFailed assertFails(EtcdError error, CompletableFuture<?> call) {
    EtcdFailed failed = EtcdService.failure(assertThrows(ExecutionException.class, call::get));
    assertEquals(error, failed.error());
    return failed;
  }

  private static Range serializable() {
    return new Range(
        KEY,
        new byte[0],
        0,
        0,
        EtcdRequest.SortOrder.NONE,
        EtcdRequest.SortTarget.KEY,
        true,
        false,
        false,
        EtcdRequest.Filter.NONE);
  }

  /// Starts three nodes. The last one uses `store` instead of the default until it restarts.
  private static LocalCluster withLastNode(StateMachine store) throws Exception {
    AtomicInteger started = new AtomicInteger();
    return LocalCluster.start(
        3,
        node -> {
          if (started.incrementAndGet() == 3) {
            node.stateMachine(store);
          }
        });
  }

  private static StateMachine store(StoreLimits limits) {
    return GroupConfig.everyStore(new KvMachine(limits), new TreeMap<>());
  }

  /// If `stops` is set, stops its replica at the first command. Otherwise it has no effect.
  private record Stopping(boolean stops) implements StateMachine {
    @Override
    public byte[] apply(byte[] command, StateWriter state) throws UnknownCommand {
      if (stops) {
        throw new UnknownCommand("this replica stops");
      }
      return command;
    }

    @Override
    public byte[] query(byte[] query, StateHistory state) {
      return query;
    }

    @Override
    public String refusal(byte[] command, StateReader state) {
      return "";
    }
  }

  /// A store that announces an earlier release's version: 2 for release 0.2, and 4 for release 0.3.
  private static final class EarlierRelease implements StateMachine {
    private final StateMachine store = store(StoreLimits.DEFAULT);
    private final int version;

    EarlierRelease(int version) {
      this.version = version;
    }

    @Override
    public String name() {
      return store.name();
    }

    @Override
    public int version() {
      return version;
    }

    @Override
    public int versionOf(byte[] command) {
      return store.versionOf(command);
    }

    @Override
    public List<String> features() {
      return store.features();
    }

    @Override
    public byte[] apply(byte[] command, StateWriter state) throws UnknownCommand {
      return store.apply(command, state);
    }

    @Override
    public byte[] query(byte[] query, StateHistory state) throws UnknownQuery {
      return store.query(query, state);
    }

    @Override
    public String refusal(byte[] command, StateReader state) {
      return store.refusal(command, state);
    }
  }
}
