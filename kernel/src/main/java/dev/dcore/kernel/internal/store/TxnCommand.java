package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import java.util.Arrays;
import java.util.List;

/// What a [KvMutation.Txn] asks for. Four commands are sent and logged as transactions with a
/// marker, so that rights, quotas, the audit log and other kinds of store treat them like any other
/// transaction. The store [decodes][#of] the marker before it looks at the command.
///
/// ```text
/// command    marker                                     effect
/// KvSwap     a second comparison that is always false   the store skips that comparison
/// LargePut   otherwise: get dcore/large                 etcd's limits on sizes apply
/// Urgent     otherwise: get dcore/reserve               a full store still accepts it
/// InEra      otherwise: get dcore/era/ERA               it is refused after a restore
/// ```
///
/// The marker keys are never stored. Only a swap changes what applying the transaction does. The
/// others concern the leader's validation.
public sealed interface TxnCommand
    permits KvSwap, LargePut, TxnCommand.Urgent, TxnCommand.InEra, TxnCommand.Plain {
  record Plain() implements TxnCommand {}

  /// One of the cluster's own writes that cannot wait until someone frees space. It may exceed the
  /// store's size limit by 5%. Leases may exceed it by more, so they can still be granted.
  record Urgent() implements TxnCommand {
    private static final byte[] MARKER = Bytes.utf8("dcore/reserve");
    private static final int MARGIN_DIVISOR = 20;

    public static KvMutation.Txn of(List<KvCompare> compares, List<KvOp> steps) {
      return new KvMutation.Txn(compares, steps, List.of(new KvOp.Get(MARKER)));
    }

    long bytesMax(long storeBytesMax) {
      return storeBytesMax + storeBytesMax / MARGIN_DIVISOR;
    }
  }

  /// A transaction from [KvEra#fenced].
  record InEra(long era) implements TxnCommand {}

  static TxnCommand of(KvMutation.Txn txn) {
    TxnCommand marked = KvSwap.decode(txn);
    if (marked == null
        && txn.otherwise().size() == 1
        && txn.otherwise().getFirst() instanceof KvOp.Get(byte[] marker)) {
      marked = Arrays.equals(marker, Urgent.MARKER) ? new Urgent() : KvEra.decode(marker);
      marked = marked == null ? LargePut.decode(txn.then(), marker) : marked;
    }
    return marked == null ? new Plain() : marked;
  }

  /// Like [#of(KvMutation.Txn)], for an encoded command. Any other command counts as plain.
  static TxnCommand of(byte[] command) {
    KvMutation.Txn txn =
        StoreTransaction.isIn(command) ? null : KvResultSize.transactionIn(command);
    return txn == null ? new Plain() : of(txn);
  }
}
