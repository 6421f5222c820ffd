package dev.dcore.kernel.store;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.etcd.EtcdMessages;
import dev.dcore.kernel.etcd.EtcdRequest;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class SwapConflictsTest {
  private static final byte[] KEY = Bytes.utf8("key");

  private final SwapConflicts conflicts =
      new SwapConflicts(
          new ReplicatedState(
              new StateStore(new MemoryBytes()),
              new KvMachine(StoreLimits.DEFAULT),
              ReplicatedState.Config.DEFAULT));

  @Test
  void aPutWithAnotherLeaseConflictsUntilItIsApplied() {
    for (byte[] put : puts(KEY, 7)) {
      Runnable applied = track(put);
      assertTrue(conflicts.mayInvalidate(swap(KvSwap.KEPT_LEASE)));
      assertFalse(conflicts.mayInvalidate(swap(8)));
      applied.run();
      assertFalse(conflicts.mayInvalidate(swap(KvSwap.KEPT_LEASE)));
    }
  }

  @Test
  void otherKeysAndTheSameLeaseDoNotConflict() {
    puts(KEY, 0).forEach(this::track);
    puts(Bytes.utf8("key2"), 7).forEach(this::track);

    assertFalse(conflicts.mayInvalidate(swap(KvSwap.KEPT_LEASE)));
  }

  private Runnable track(byte[] command) {
    return Objects.requireNonNull(conflicts.track(Operation.Execute.once(command)));
  }

  private static Operation swap(long lease) {
    return Operation.Execute.once(KvMessages.MUTATIONS.encode(KvSwap.of(KEY, KEY, KEY, lease)));
  }

  private static List<byte[]> puts(byte[] key, long lease) {
    var txn = new KvMutation.Txn(List.of(), List.of(), List.of(new KvOp.Put(key, KEY, lease)));
    var etcdPut = EtcdRequest.Put.of(key, KEY, -lease);
    var nested = new EtcdRequest.Txn(List.of(), List.of(), List.of(etcdPut));
    return List.of(
        KvMessages.MUTATIONS.encode(txn),
        KvMessages.TRANSACTIONS.encode(new StoreTransaction(txn, List.of())),
        EtcdMessages.brief(EtcdMessages.COMMANDS.encode(etcdPut)),
        EtcdMessages.COMMANDS.encode(new EtcdRequest.Txn(List.of(), List.of(nested), List.of())));
  }
}
