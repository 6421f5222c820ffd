package dev.dcore.kernel.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.SessionId;
import dev.dcore.kernel.store.StoreLimits;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class FenceTest {
  private static final byte[] LOCK = Bytes.utf8("dcore/lock/l/w/7-1");
  private static final byte[] DATA = Bytes.utf8("data");
  private static final long LEASE = 7;

  private EtcdReplica replica;
  private SessionId session;
  private Fence fence;

  private void acquire(int version) throws Exception {
    replica = new EtcdReplica(StoreLimits.DEFAULT, version);
    session = ((Applied.Opened) replica.apply(new Operation.OpenSession(1))).session();
    var _ = replica.write(new KvMutation.GrantLease(LEASE, 10_000_000_000L));
    long created = replica.write(new KvOp.Put(LOCK, LOCK, LEASE)).revision();
    fence = new Fence(List.of(new Fence.Key(LOCK, created)));
  }

  private Operation put(long sequence) {
    byte[] command = KvMessages.MUTATIONS.encode(new KvOp.Put(DATA, DATA));
    return new Operation.Execute(session, sequence, 1, command, fence);
  }

  private void assertRefused(Operation write) throws Exception {
    Applied applied = replica.apply(write);
    assertEquals(new Applied.Rejected(applied.position(), Applied.Rejection.LOCK_LOST), applied);
    assertNull(KvState.item(replica.state.reader(), DATA));
  }

  @Test
  void aKeyThatWasCreatedAgainIsAnotherGrant() throws Exception {
    acquire(StoreVersion.FENCE);
    var _ = replica.write(KvOp.Delete.of(LOCK));
    assertRefused(put(1));
    var _ = replica.write(new KvOp.Put(LOCK, LOCK, LEASE));
    assertRefused(put(1));
  }

  @Test
  void aRetryAfterTheLossGetsTheResultOfItsFirstAttempt() throws Exception {
    acquire(StoreVersion.FENCE);
    assertInstanceOf(Applied.Executed.class, replica.apply(put(1)));
    var _ = replica.write(new KvMutation.RevokeLease(LEASE));
    assertInstanceOf(Applied.Repeated.class, replica.apply(put(1)));
  }

  @Test
  void aGrantThatARestoreBringsBackIsLost() throws Exception {
    acquire(StoreVersion.FENCE);
    replica.state.beginEra(1_000_000, new TreeMap<>());
    replica.companion.restored(replica.state.reader());
    assertNotNull(KvState.item(replica.state.reader(), LOCK));
    assertRefused(put(1));
  }

  @Test
  void beforeAllReplicasKnowFencesTheLeaderChecksThemAndLogsNone() throws Exception {
    acquire(StoreVersion.FENCE - 1);
    var logged = (Operation.Execute) replica.state.withSupportedFence(put(1));
    assertEquals(Fence.NONE, logged.fence());
    var _ = replica.apply(logged);
    var _ = replica.write(KvOp.Delete.of(LOCK));
    assertNotNull(replica.state.withSupportedFence(put(1)), "a retry keeps its outcome");
    assertNull(replica.state.withSupportedFence(put(2)));
  }

  @Test
  void aValueMustBeginWithThePrefix() {
    Fence.Key key = new Fence.Key(DATA, 0, Bytes.utf8("ab"));
    assertTrue(key.matches(new KvItem(DATA, Bytes.utf8("abz"), 1, 1, 1, 0)));
    assertFalse(key.matches(new KvItem(DATA, Bytes.utf8("aaz"), 1, 1, 1, 0)));
    assertFalse(key.matches(new KvItem(DATA, Bytes.utf8("ac"), 1, 1, 1, 0)));
    assertFalse(key.matches(null));
  }

  @Test
  void aClientMayNameOnlyLocks() {
    for (Fence.Key key : List.of(new Fence.Key(DATA, 1), new Fence.Key(LOCK, 1, DATA))) {
      assertThrows(IllegalArgumentException.class, new Fence(List.of(key))::requireOnlyLocks);
    }
  }
}
