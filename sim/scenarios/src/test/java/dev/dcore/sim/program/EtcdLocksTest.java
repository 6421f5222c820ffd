package dev.dcore.sim.program;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static dev.dcore.sim.program.EtcdServiceTest.assertFails;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Range;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.node.internal.etcd.ElectionObserver;
import dev.dcore.node.internal.etcd.EtcdElections;
import dev.dcore.node.internal.etcd.EtcdElections.Elected;
import dev.dcore.node.internal.etcd.EtcdElections.LeaderKey;
import dev.dcore.node.internal.etcd.EtcdService;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests etcd's locks and elections on complete nodes.
@ExtendWith(InSimulator.class)
class EtcdLocksTest {
  private static final byte[] NAME = utf8("name");
  private static final Duration A_WHILE = Duration.ofSeconds(1);

  @Test
  void waitersGetTheLockInOrderAcrossAChangeOfLeader() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    int leader = cluster.leader();
    EtcdService one = MemberNode.of(cluster.node(leader % 3 + 1)).etcd();
    EtcdService other = MemberNode.of(cluster.node((leader + 1) % 3 + 1)).etcd();
    Elected first = lock(one, 26).get();
    CompletableFuture<Elected> second = queued(other, 2, 2);
    CompletableFuture<Elected> third = queued(one, 1, 3);
    assertEquals("name/1a", new String(first.key(), UTF_8));
    cluster.kill(leader);

    one.elections().unlock(first.key()).get();

    assertEquals("name/2", new String(second.get().key(), UTF_8));
    assertFalse(Awaited.within(A_WHILE, third::isDone));
    other.leaseRevoke(2).get();
    assertTrue(third.get().revision() > second.get().revision());
  }

  @Test
  void aCancelledWaiterLeavesTheQueueAndTheNextKeepsWaiting() throws Exception {
    EtcdService etcd = MemberNode.of(LocalCluster.start(1).node(1)).etcd();
    Elected held = lock(etcd, 1).get();
    CompletableFuture<Elected> cancelled = queued(etcd, 2, 2);
    CompletableFuture<Elected> last = queued(etcd, 3, 3);

    cancelled.cancel(false);
    lock(etcd, 4).cancel(false); // Before its key exists.
    etcd.elections().lock(NAME, 1).cancel(false); // The holder's repeated call releases nothing.

    assertFalse(Awaited.within(A_WHILE, last::isDone));
    assertEquals(2, contenders(etcd));
    etcd.elections().unlock(held.key()).get();
    assertEquals("name/3", new String(last.get().key(), UTF_8));
  }

  @Test
  void aCallThatIsCancelledLateDoesNotReleaseTheLockOfItsRetry() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    int follower = cluster.leader() % 3 + 1;
    EtcdService etcd = MemberNode.of(cluster.node(cluster.leader())).etcd();
    Elected held = lock(etcd, 1).get();
    CompletableFuture<Elected> abandoned =
        queued(MemberNode.of(cluster.node(follower)).etcd(), 2, 2);
    CompletableFuture<Elected> next = queued(etcd, 3, 3);
    cluster.cutOff(follower);
    etcd.elections().unlock(held.key()).get();
    Elected retried = etcd.elections().lock(NAME, 2).get();

    abandoned.cancel(false);
    cluster.heal();

    assertFalse(Awaited.within(Duration.ofSeconds(10), next::isDone), "two hold the lock");
    etcd.elections().unlock(retried.key()).get();
    next.get();
  }

  @Test
  void aCancelledRetryLeavesTheQueue() throws Exception {
    EtcdService etcd = MemberNode.of(LocalCluster.start(1).node(1)).etcd();
    lock(etcd, 1).get();
    CompletableFuture<Elected> first = queued(etcd, 2, 2);
    CompletableFuture<Elected> retry = etcd.elections().lock(NAME, 2);
    assertFalse(Awaited.within(A_WHILE, retry::isDone));

    first.cancel(false);
    assertFalse(Awaited.within(A_WHILE, () -> contenders(etcd) == 1));
    retry.cancel(false);

    assertEquals(1, Awaited.value(() -> contenders(etcd), count -> count == 1));
  }

  @Test
  void aWaiterWhoseLeaseEndedDoesNotGetTheLock() throws Exception {
    EtcdService etcd = MemberNode.of(LocalCluster.start(1).node(1)).etcd();
    Elected held = etcd.elections().lock(NAME, 0).get();
    CompletableFuture<Elected> waiter = queued(etcd, 2, 2);

    etcd.leaseRevoke(2).get();
    etcd.elections().unlock(held.key()).get();

    assertFails(EtcdError.SESSION_EXPIRED, waiter);
    var refused = assertFails(EtcdError.LEASE_NOT_FOUND, etcd.elections().lock(NAME, 2));
    assertEquals(EtcdError.Code.UNKNOWN, refused.code());
  }

  @Test
  void aWaiterKeepsItsPlaceWhenItsServiceCloses() throws Exception {
    Node node = LocalCluster.start(1).node(1);
    EtcdService closing = MemberNode.of(node).etcd();
    EtcdService other = MemberNode.of(node).etcd();
    Elected held = lock(other, 1).get();
    CompletableFuture<Elected> second = queued(closing, 2, 2);
    CompletableFuture<Elected> third = queued(other, 3, 3);

    closing.close();

    assertFails(EtcdError.TIMEOUT, second);
    assertFails(EtcdError.STOPPED, closing.elections().lock(NAME, 3));
    other.elections().unlock(held.key()).get();
    other.elections().lock(NAME, 2).get();
    assertFalse(third.isDone());
  }

  @Test
  void aWaiterWhoseNodeStopsIsNotToldThatNothingHappened() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    int follower = cluster.leader() % 3 + 1;
    EtcdService other = MemberNode.of(cluster.node(cluster.leader())).etcd();
    lock(other, 1).get();
    CompletableFuture<Elected> waiter = queued(MemberNode.of(cluster.node(follower)).etcd(), 2, 2);
    assertFalse(Awaited.within(A_WHILE, waiter::isDone));

    cluster.node(follower).close();

    assertFails(EtcdError.TIMEOUT, waiter);
    assertEquals(2, contenders(other));
  }

  @Test
  void anObserverSeesEachLeaderAndEachValue() throws Exception {
    EtcdService etcd = MemberNode.of(LocalCluster.start(1).node(1)).etcd();
    EtcdElections elections = etcd.elections();
    assertFails(EtcdError.ELECTION_NO_LEADER, elections.leader(NAME));
    ElectionObserver observer = elections.observe(NAME);
    var seen = observer.next();
    assertFalse(Awaited.within(A_WHILE, seen::isDone));

    LeaderKey first = elections.campaign(NAME, 0, utf8("a1")).get().leader();
    var second = elections.campaign(NAME, 0, utf8("b"));
    elections.proclaim(first, utf8("a2")).get();
    elections.campaign(NAME, first.lease(), utf8("a3")).get();
    assertEquals("a3", value(elections.leader(NAME)));
    assertFalse(second.isDone());
    elections.resign(first).get();
    second.get();

    assertEquals("a1", value(seen));
    assertEquals("a2", value(observer.next()));
    assertEquals("a3", value(observer.next()));
    assertEquals("b", value(observer.next()));
    assertFails(EtcdError.ELECTION_NOT_LEADER, elections.proclaim(first, utf8("late")));
    assertFails(EtcdError.MISSING_LEADER_KEY, elections.resign(null));
    var waiting = observer.next();
    observer.close();
    assertTrue(waiting.isCancelled());
  }

  @Test
  void anObserverSeesNoneOfTheProductsKeys() throws Exception {
    Node node = LocalCluster.start(1).node(1);
    var seen = MemberNode.of(node).etcd().elections().observe(utf8("dcore")).next();
    assertFalse(Awaited.within(A_WHILE, seen::isDone));

    node.keyValues().bytes().put(utf8("dcore/own"), NAME).get();

    assertFalse(Awaited.within(A_WHILE, seen::isDone));
  }

  @Test
  void anObserverDoesNotPollWhenTheLastChangeHasExpired() throws Exception {
    Node node = LocalCluster.start(1, each -> each.historyBytes(4_000)).node(1);
    EtcdService etcd = MemberNode.of(node).etcd();
    etcd.leaseGrant(1, 600).get();
    for (int i = 0; i < 30; i++) {
      node.keyValues().bytes().put(utf8("dcore/own"), new byte[1_000]).get();
    }
    AtomicInteger reads = new AtomicInteger();
    var _ = node.listen((write, _, _) -> reads.addAndGet(write ? 0 : 1));

    var seen = etcd.elections().observe(NAME).next();

    assertFalse(Awaited.within(A_WHILE, () -> reads.get() > 20));
    etcd.elections().campaign(NAME, 1, utf8("a")).get();
    assertEquals("a", value(seen));
  }

  private static CompletableFuture<Elected> lock(EtcdService etcd, long lease) throws Exception {
    etcd.leaseGrant(lease, 600).get();
    return etcd.elections().lock(NAME, lease);
  }

  private static CompletableFuture<Elected> queued(EtcdService etcd, long lease, long place)
      throws Exception {
    CompletableFuture<Elected> call = lock(etcd, lease);
    assertEquals(place, Awaited.value(() -> contenders(etcd), count -> count == place));
    return call;
  }

  private static long contenders(EtcdService etcd) throws Exception {
    return etcd.range(Range.of(utf8("name/"), utf8("name0"), 0, 0)).get().count();
  }

  private static String value(CompletableFuture<EtcdElections.Leader> leader) throws Exception {
    return new String(leader.get().kv().value(), UTF_8);
  }
}
