package dev.dcore.kernel.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class KvSwapTest {
  private static final byte[] KEY = Bytes.utf8("key");
  private static final KvMutation.Txn SWAP = KvSwap.of(KEY, KEY, KEY, 0);

  /// The leader reserves memory for the swap's result before it substitutes the comparison.
  @Test
  void aComparisonReturnsNoMoreThanItsSwap() throws UnknownCommand {
    ReplicatedState state =
        new ReplicatedState(
            new StateStore(new MemoryBytes()),
            new KvMachine(StoreLimits.DEFAULT),
            ReplicatedState.Config.DEFAULT);
    byte[] put = KvMessages.MUTATIONS.encode(new KvOp.Put(KEY, new byte[100_000]));
    var _ = state.apply(1, new ReplicatedEntry(0, Operation.Execute.once(put)).encode());

    for (byte[] swap : List.of(withElse(new KvOp.Get(KEY)), withElse())) {
      byte[] comparison = Objects.requireNonNull(KvSwap.comparisonIn(swap));
      assertEquals(state.resultBytesMax(swap, 0, 0), state.resultBytesMax(comparison, 0, 0));
    }
  }

  @Test
  void aSwapThatDoesMoreThanReadItsKeyHasNoComparison() {
    assertNull(KvSwap.comparisonIn(withElse(new KvOp.Put(KEY, KEY))));
    assertNull(KvSwap.comparisonIn(withElse(new KvOp.Get(Bytes.utf8("other")))));
  }

  private static byte[] withElse(KvOp... steps) {
    return KvMessages.MUTATIONS.encode(
        new KvMutation.Txn(SWAP.compares(), SWAP.then(), List.of(steps)));
  }
}
