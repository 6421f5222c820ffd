package dev.dcore.kernel.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.etcd.EtcdMessages;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.kernel.internal.store.mvcc.LeaseKind;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.Lease;
import dev.dcore.kernel.store.StoreLimits;
import java.time.Duration;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LeaseCheckpointTest {
  private static final long ID = -7;
  private static final long SLACK = 10;
  private static final byte[] RENEWAL =
      EtcdMessages.LEADER_QUERIES.encode(new EtcdRequest.LeaseKeepAlive(ID));

  private EtcdReplica replica;

  private void grant(int version, long seconds) throws Exception {
    replica = new EtcdReplica(StoreLimits.DEFAULT, version);
    replica.write(new EtcdRequest.LeaseGrant(ID, seconds, "billing"));
  }

  /// Returns the seconds that a leader who is elected after this long gives the lease.
  private long remainingAfter(long seconds) throws Exception {
    replica.nowNanos += Duration.ofSeconds(seconds).toNanos();
    replica.apply(new Operation.Tick());
    replica.companion.lead(replica.nowNanos, replica.state.reader());
    return ((EtcdResponse.TimeToLive) replica.askLeader(new EtcdRequest.LeaseTimeToLive(ID)))
        .ttlSeconds();
  }

  private Operation checkpointDue() {
    return replica.state.checkpointDue(RENEWAL, replica.nowNanos);
  }

  @Test
  void aNewLeaderCountsFromTheLastRenewal() throws Exception {
    grant(StoreVersion.LEASE_CHECKPOINT, 1_000);
    assertEquals(600 + SLACK, remainingAfter(400));

    replica.apply(checkpointDue());

    assertEquals(1_000, remainingAfter(SLACK));
    assertNull(checkpointDue());
    assertEquals(900, remainingAfter(100));
    assertEquals("billing", Lease.ownerOf(replica.state.reader().entry(LeaseKind.ETCD.lease(ID))));
  }

  @Test
  void attachingAKeyKeepsTheCheckpoint() throws Exception {
    replica = new EtcdReplica(StoreLimits.DEFAULT, StoreVersion.LEASE_CHECKPOINT);
    replica.write(new KvMutation.GrantLease(5, Duration.ofSeconds(1_000).toNanos()));
    replica.pass(Duration.ofSeconds(400).toNanos());
    replica.write(new KvOp.Put(Bytes.utf8("k"), Bytes.utf8("v"), 5));

    replica.companion.lead(0, replica.state.reader());

    assertEquals(Duration.ofSeconds(600 + SLACK).toNanos(), replica.companion.deadlineNanos());
  }

  @Test
  void aShortLeaseCausesNoWrites() throws Exception {
    grant(StoreVersion.LEASE_CHECKPOINT, 299);

    assertEquals(299, remainingAfter(200));
    assertNull(checkpointDue());
    assertEquals(Companion.NEVER, replica.companion.awaitedNanos(replica.state.reader()));
  }

  @Test
  void aLeaseOfAnOlderReleaseAgesFromTheUpgrade() throws Exception {
    grant(StoreVersion.LEASE_CHECKPOINT - 1, 1_000);
    assertEquals(1_000, remainingAfter(400));
    assertNull(checkpointDue());
    assertFalse(replica.state.allows(LeaseCheckpoint.INHERITED.encode()));

    replica.apply(new Operation.AllowVersion(StoreVersion.LEASE_CHECKPOINT));
    for (int remaining = 700; remaining > 0; remaining -= 300) {
      replica.pass(0);
      assertEquals(remaining + SLACK, remainingAfter(300));
    }
  }

  @Test
  void aRestoredLeaseAgesFromTheRestore() throws Exception {
    grant(StoreVersion.LEASE_CHECKPOINT, 1_000);
    assertEquals(100 + SLACK, remainingAfter(900));

    replica.state.beginEra(1_000_000, new TreeMap<>());

    assertEquals(1_000, remainingAfter(0));
    assertEquals(600 + SLACK, remainingAfter(400));
    assertNull(checkpointDue());
  }

  @Test
  void aClientCannotProposeACheckpoint() throws Exception {
    grant(StoreVersion.LEASE_CHECKPOINT, 1_000);

    assertFalse(replica.refusal(new LeaseCheckpoint(LeaseKind.ETCD, ID).encode()).isEmpty());
  }
}
