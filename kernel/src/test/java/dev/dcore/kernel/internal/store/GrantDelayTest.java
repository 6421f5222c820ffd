package dev.dcore.kernel.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.etcd.EtcdMessages;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GrantDelayTest {
  private static final long SECOND = 1_000_000_000;
  private static final long RESTORED_NANOS = 1_000 * SECOND;
  private static final long LEASE = 7;

  private final EtcdReplica replica = new EtcdReplica();

  GrantDelayTest() throws Exception {}

  @ParameterizedTest
  @CsvSource({
    "dcore/lock/l/1, 10, 10",
    "dcore/permits/p/1, 1, 10",
    "dcore/election/e/1, 45, 45",
    "dcore/resource/host/t/1, 10, 10",
    "my-own-lock, 86400, 300"
  })
  void aGrantWaitsForAsLongAsItsLeaseLasts(String key, long ttl, long seconds) throws Exception {
    restore();
    var _ = replica.write(new KvMutation.GrantLease(LEASE, ttl * SECOND));

    assertWaits(seconds, create(key, LEASE));
  }

  @Test
  void aLeaseFromTheBackupGetsNothingEither() throws Exception {
    var _ = replica.write(new KvMutation.GrantLease(LEASE, 10 * SECOND));
    assertEquals(Refusal.NONE, refusal(create("k", LEASE), 0));
    restore();

    assertWaits(10, create("k", LEASE));
  }

  @Test
  void aLockOfEtcdWaits() throws Exception {
    restore();
    var _ = replica.write(new EtcdRequest.LeaseGrant(LEASE, 60));
    byte[] key = Bytes.utf8("l/7");
    var absent =
        new EtcdRequest.Compare(
            key,
            new byte[0],
            EtcdRequest.Compare.Target.CREATE,
            EtcdRequest.Compare.Result.EQUAL,
            0,
            new byte[0]);
    var put = EtcdRequest.Put.of(key, key, LEASE);

    assertWaits(
        60,
        EtcdMessages.COMMANDS.encode(
            new EtcdRequest.Txn(List.of(absent), List.of(put), List.of())));
    assertEquals(Refusal.NONE, refusal(EtcdMessages.COMMANDS.encode(put), RESTORED_NANOS));
  }

  @Test
  void otherWritesDoNotWait() throws Exception {
    restore();
    var _ = replica.write(new KvMutation.GrantLease(LEASE, 10 * SECOND));

    assertEquals(Refusal.NONE, refusal(create("k", 0), RESTORED_NANOS));
    assertEquals(Refusal.NONE, refusal(create("dcore/service/web", LEASE), RESTORED_NANOS));
  }

  private void restore() throws Exception {
    replica.nowNanos = RESTORED_NANOS;
    var _ = replica.apply(new Operation.Tick());
    replica.state.beginEra(1_000_000, new TreeMap<>());
    replica.companion.restored(replica.state.reader());
  }

  private static byte[] create(String name, long lease) {
    byte[] key = Bytes.utf8(name);
    return KvMessages.MUTATIONS.encode(
        new KvMutation.Txn(
            List.of(KvCompare.absent(key)), List.of(new KvOp.Put(key, key, lease)), List.of()));
  }

  private void assertWaits(long seconds, byte[] command) {
    long endNanos = RESTORED_NANOS + seconds * SECOND;
    assertTrue(refusal(command, RESTORED_NANOS).sentence().endsWith(" in " + seconds + " s"));
    assertEquals(ErrorCode.UNAVAILABLE, refusal(command, endNanos - 1).code());
    assertEquals(Refusal.NONE, refusal(command, endNanos));
  }

  private Refusal refusal(byte[] command, long nowNanos) {
    return replica.state.delayRefusal(Operation.Execute.once(command), nowNanos);
  }
}
