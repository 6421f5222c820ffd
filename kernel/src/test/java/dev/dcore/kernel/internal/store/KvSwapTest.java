package dev.dcore.kernel.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.UnknownCommand;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class KvSwapTest {
  private static final byte[] KEY = Bytes.utf8("key");
  private static final KvMutation.Txn SWAP = KvSwap.of(KEY, KEY, new byte[100], 0);
  private static final Abilities FULL = new Abilities(StoreVersion.REQUIRED, 1, List.of());

  private final ReplicatedState state =
      new ReplicatedState(
          new StateStore(new MemoryBytes()),
          new KvMachine(StoreLimits.DEFAULT),
          ReplicatedState.Config.DEFAULT);

  /// The leader reserves memory for the swap's result before it substitutes the comparison.
  @Test
  void aComparisonReturnsNoMoreThanItsSwap() throws UnknownCommand {
    byte[] put = KvMessages.MUTATIONS.encode(new KvOp.Put(KEY, new byte[100_000]));
    var _ = apply(Operation.Execute.once(put));

    for (byte[] swap : List.of(withElse(new KvOp.Get(KEY)), withElse())) {
      byte[] comparison =
          new RefusedSwap(Objects.requireNonNull(comparisonIn(swap)), "full").asMismatch();
      assertEquals(state.resultBytesMax(swap, 0, 0), state.resultBytesMax(comparison, 0, 0));
    }
  }

  @Test
  void aSwapThatDoesMoreThanReadItsKeyHasNoComparison() {
    assertNull(comparisonIn(withElse(new KvOp.Put(KEY, KEY))));
    assertNull(comparisonIn(withElse(new KvOp.Get(Bytes.utf8("other")))));
  }

  @Test
  void aRetryStaysRefusedAtANewLeaderThatHasRoom() throws UnknownCommand {
    Operation swap = matchingSwap();
    var refused =
        new ClientReply.Rejected(
            ErrorCode.STORE_FULL, state.codedRefusal(swap, 0, FULL).sentence());

    assertEquals(refused, state.reply(apply(substitute(swap))));
    state.reload();
    assertEquals(refused, state.reply(apply(swap)));
    assertEquals(1, Objects.requireNonNull(KvState.item(state.reader(), KEY)).version());
  }

  @Test
  void aClientCannotSubmitARefusedSwap() throws UnknownCommand {
    Operation forged = substitute(matchingSwap());
    assertEquals(ErrorCode.UNSUPPORTED, state.codedRefusal(forged, 0, FULL).code());
  }

  private Operation matchingSwap() throws UnknownCommand {
    var _ = apply(new Operation.AllowVersion(StoreVersion.REQUIRED));
    var _ = apply(Operation.Execute.once(KvMessages.MUTATIONS.encode(new KvOp.Put(KEY, KEY))));
    var opened = (Applied.Opened) apply(new Operation.OpenSession(1));
    return new Operation.Execute(opened.session(), 1, 1, KvMessages.MUTATIONS.encode(SWAP));
  }

  private Operation substitute(Operation swap) {
    return Objects.requireNonNull(state.substitute(swap, 0, FULL));
  }

  private Applied apply(Operation operation) throws UnknownCommand {
    return state.apply(state.position() + 1, new ReplicatedEntry(0, operation).encode());
  }

  private static byte[] withElse(KvOp... steps) {
    return KvMessages.MUTATIONS.encode(
        new KvMutation.Txn(SWAP.compares(), SWAP.then(), List.of(steps)));
  }

  private static KvMutation.@Nullable Txn comparisonIn(byte[] command) {
    return ((KvSwap) TxnCommand.of(command)).comparison();
  }
}
