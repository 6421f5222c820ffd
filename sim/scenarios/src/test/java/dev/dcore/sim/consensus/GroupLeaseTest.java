package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.raft.QuorumPolicy;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvFailure;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.sim.persistence.DiskFaults;
import dev.dcore.sim.runtime.SimProcess;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests leases in a replicated group, where only the leader tracks their expiry.
final class GroupLeaseTest {
  private static final byte[] KEY = "session".getBytes(StandardCharsets.UTF_8);

  private SimulatedGroup group = new SimulatedGroup(11, 4, 3);

  @BeforeEach
  void start() {
    group.startAll();
    group.runFor(5);
  }

  @Test
  void keyIsDeletedOnceWhenItsLeaseEnds() {
    put(5);
    group.runFor(3);
    assertTrue(isThere());
    group.runFor(4);
    assertFalse(isThere());

    long after = group.status(group.leader()).raft().commit();
    group.runFor(30);
    assertEquals(after, group.status(group.leader()).raft().commit());
  }

  @Test
  void newLeaderGivesAShortLeaseItsFullTime() {
    put(10);
    group.runFor(8);
    group.leader().kill();
    group.runFor(8);
    assertTrue(isThere());
    group.runFor(6);
    assertFalse(isThere());
  }

  @Test
  void aLeaseIsKeptAliveFromAnyNodeUntilItHasEnded() {
    long lease = put(5);
    for (int i = 0; i < 6; i++) {
      if (i == 3) {
        group.leader().kill();
      }
      KvAnswer kept = group.keepAlive(group.node(4), lease);
      assertEquals(
          Duration.ofSeconds(5).toNanos(),
          assertInstanceOf(KvAnswer.Granted.class, kept).ttlNanos());
      group.runFor(3);
    }
    assertTrue(isThere());
    group.runFor(4);
    assertFalse(isThere());

    KvAnswer gone = group.keepAlive(group.node(4), lease);
    assertEquals(KvFailure.NO_SUCH_LEASE, assertInstanceOf(KvAnswer.Failed.class, gone).failure());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aLongLeaseEndsAlthoughNoLeaderOutlivesIt(int voters) {
    group = new SimulatedGroup(11, 4, voters);
    start();
    put(300);
    for (int i = 0; i < 2; i++) {
      group.runFor(140);
      restartLeader();
    }
    assertTrue(isThere());
    group.runFor(80);
    assertFalse(isThere());
  }

  @Test
  void theRenewalOfALongLeaseSurvivesItsLeader() {
    long lease = put(300);
    group.runFor(250);
    assertInstanceOf(KvAnswer.Granted.class, group.keepAlive(group.node(4), lease));
    restartLeader();
    group.runFor(290);
    assertTrue(isThere());
    group.runFor(20);
    assertFalse(isThere());
  }

  @Test
  void theRenewalOfALongLeaseWaitsForTheDisks() {
    long lease = put(300);
    group.runFor(30);
    group.voters().forEach(each -> each.disk().failWith(DiskFaults.NONE.withStalls(1)));

    long commit = group.status(group.leader()).raft().commit();

    assertInstanceOf(KvAnswer.Granted.class, group.keepAlive(group.node(4), lease));

    assertTrue(group.status(group.leader()).raft().commit() > commit);
  }

  @Test
  void aRenewalWhileThePolicyBlocksWritesSurvivesItsLeader() {
    long lease = put(300);
    group.runFor(250);
    SimProcess needed = blockWrites();
    assertInstanceOf(KvAnswer.Granted.class, group.keepAlive(group.node(4), lease));
    restartLeader();
    tag(needed, "db");
    group.runFor(285);
    assertTrue(isThere());
    group.runFor(30);
    assertFalse(isThere());
  }

  @Test
  void aLongLeaseIsRenewedInAFullStore() {
    group =
        new SimulatedGroup(
            11, 4, 3, _ -> new KvMachine(StoreLimits.DEFAULT.withStateBytes(20_000)));
    start();
    long lease = put(300);
    AssertionError full =
        assertThrows(
            AssertionError.class,
            () -> {
              for (int i = 0; i < 1_000; i++) {
                group.put(group.node(4), "k" + i, "v");
              }
            });
    assertTrue(String.valueOf(full.getMessage()).contains("is full"), full.getMessage());
    group.runFor(250);
    assertInstanceOf(KvAnswer.Granted.class, group.keepAlive(group.node(4), lease));
    restartLeader();
    group.runFor(100);

    assertTrue(isThere());
  }

  @Test
  void anIdleLongLeaseDelaysNoReadWhileThePolicyBlocksWrites() {
    put(300);
    var _ = blockWrites();
    group.runFor(70);
    restartLeader();

    assertTrue(isThere());
  }

  /// @return the follower that has lost the role `db`, which the policy needs
  private SimProcess blockWrites() {
    SimProcess needed = group.node(group.leader() == group.node(1) ? 2 : 1);
    tag(needed, "db");
    var policy = new GroupRequest.SetPolicy(new QuorumPolicy(0, List.of("db"), 0), false);
    assertInstanceOf(GroupAnswer.Done.class, group.request(group.leader(), policy));
    tag(needed, "other");
    return needed;
  }

  private void tag(SimProcess node, String role) {
    node.command(new Command.SetMetadata(Metadata.of(Map.of("role", role))));
    group.runFor(3);
  }

  private void restartLeader() {
    SimProcess leader = group.leader();
    leader.losePower();
    leader.start();
    group.runFor(5);
  }

  /// A leader that is cut off from the majority cannot know whether a lease is still valid.
  @Test
  void leaderWithoutAMajorityKeepsNothingAlive() {
    long lease = put(5);
    SimProcess leader = group.leader();
    for (int i = 1; i <= 3; i++) {
      if (group.node(i) != leader) {
        group.node(i).kill();
      }
    }
    AssertionError refused =
        assertThrows(AssertionError.class, () -> group.keepAlive(leader, lease));
    assertTrue(String.valueOf(refused.getMessage()).contains("no answer in time"));
  }

  /// @return the id of the key's lease
  private long put(long seconds) {
    long ttl = Duration.ofSeconds(seconds).toNanos();
    KvAnswer granted = group.submit(group.node(4), new KvMutation.GrantLease(0, ttl));
    long lease = assertInstanceOf(KvAnswer.Granted.class, granted).lease();
    assertInstanceOf(
        KvAnswer.Stored.class,
        group.submit(group.node(4), new KvOp.Put(KEY, new byte[] {1}, lease)));
    return lease;
  }

  private boolean isThere() {
    KvAnswer found = group.ask(group.node(4), new KvQuery.Get(KEY, 0), ReadLevel.LINEARIZABLE);
    return !((KvAnswer.Found) found).items().isEmpty();
  }
}
