package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.store.KvMutation;
import java.util.List;

/// Combines a key-value transaction (`keys`) with commands (`steps`) to the store's other state
/// machines, its [NamedMachines]. Both are applied atomically, as one log entry. This requires
/// version 3 of the store.
///
/// The steps run only if the comparisons in `keys` hold. The result is the `KvAnswer` of `keys`. If
/// a step does not return its required answer, the whole transaction is aborted and the result is
/// empty.
public record StoreTransaction(KvMutation.Txn keys, List<Step> steps) {
  /// Maximum number of steps. Applying this many takes a few milliseconds on a replica's event
  /// loop.
  static final int STEPS_MAX = 1_000;

  /// A command to one named state machine.
  ///
  /// @param command the command, encoded by [NamedMachines#request]
  /// @param required the answer that the command must return, or the transaction is aborted; empty
  ///   to accept any answer
  public record Step(byte[] command, byte[] required) {}

  public StoreTransaction {
    steps = List.copyOf(steps);
  }

  /// Returns whether the encoded command is a `StoreTransaction`, judging by its first byte.
  static boolean isIn(byte[] command) {
    return command.length > 0 && command[0] == KvMessages.TRANSACT;
  }
}
