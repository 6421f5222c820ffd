package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.store.etcd.EtcdLimits;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.StateHistory;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Computes an upper bound on the size of a key-value command's result, before the command is
/// proposed. Requests of etcd's API are not covered. Only the reads of a transaction make a result
/// large.
final class KvResultSize {
  private KvResultSize() {}

  /// Returns the bound for a transaction. Either of its two branches may run, so this is the larger
  /// of their bounds. See [ReplicatedState#resultBytesMax].
  ///
  /// @param bytesInFlight the total size of the log entries that are not yet applied, including
  ///   this command
  /// @param entryBytesMax the size of the largest of those entries
  static long bytesMax(
      KvMutation.Txn txn, StateHistory state, long bytesInFlight, long entryBytesMax) {
    return Math.max(
        bytesMax(txn.then(), state, bytesInFlight, entryBytesMax),
        bytesMax(txn.otherwise(), state, bytesInFlight, entryBytesMax));
  }

  /// Returns the key-value transaction in a command, or null if it has none.
  static KvMutation.@Nullable Txn transactionIn(byte[] command) {
    try {
      if (StoreTransaction.isIn(command)) {
        return KvMessages.TRANSACTIONS.decode(command).keys();
      }
      return command.length > 0 && command[0] == KvMessages.TXN_TYPE
          ? (KvMutation.Txn) KvMessages.MUTATIONS.decode(command)
          : null;
    } catch (MalformedFrame _) {
      return null; // Validation refuses such a command.
    }
  }

  /// Returns the bound for one branch. A read may return a key's current value, or a value from a
  /// log entry that is proposed but not yet applied, so both are counted.
  private static long bytesMax(
      List<KvOp> branch, StateHistory state, long bytesInFlight, long entryBytesMax) {
    long bytes = 0;
    for (KvOp step : branch) {
      bytes +=
          switch (step) {
            case KvOp.Get(byte[] key) ->
                KvState.heldBytes(key, state) + Math.min(entryBytesMax, bytesInFlight);
            case KvOp.Scan scan ->
                currentScanBytes(scan, state)
                    + Math.min(entryBytesMax * scan.limit(), bytesInFlight);
            case KvOp.Put _, KvOp.Delete _ -> 0;
          };
      if (bytes > KvState.ANSWER_BYTES_MAX) {
        break; // No further steps run once the answer exceeds its size limit.
      }
    }
    return Math.min(bytes, EtcdLimits.LARGEST.requestBytesMax());
  }

  private static long currentScanBytes(KvOp.Scan scan, StateHistory state) {
    KvQuery query = new KvQuery.Scan(scan.range(), scan.limit(), scan.descending(), 0);
    return KvState.bytes((KvAnswer.Found) KvMachine.query(query, state));
  }
}
