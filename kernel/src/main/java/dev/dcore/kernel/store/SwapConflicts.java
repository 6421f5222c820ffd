package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.etcd.EtcdMessages;
import dev.dcore.kernel.etcd.EtcdRequest;
import dev.dcore.kernel.store.mvcc.KvRetention;
import dev.dcore.kernel.transport.MalformedFrame;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Tells a leader whether a [translated][ReplicatedState#translateSwap] compare-and-set (*swap*)
/// must wait for its entries *in flight*, which are proposed but not yet applied.
///
/// The translation names the lease that the key has in the applied state. Only a put of that key
/// with another lease can make it wrong. A deletion cannot, because the comparison then fails.
@Internal
public final class SwapConflicts {
  /// Stands for a lease that the command itself grants. It differs from every key's current lease.
  private static final long NEW_LEASE = -1;

  private record Write(byte[] key, long lease) {}

  private static final Comparator<Write> ORDER =
      Comparator.comparing(Write::key, Arrays::compareUnsigned).thenComparingLong(Write::lease);

  private final ReplicatedState state;

  /// Counts the puts in flight. The limit on the leader's backlog bounds its size.
  private final NavigableMap<Write, Integer> inFlight = new TreeMap<>(ORDER);

  public SwapConflicts(ReplicatedState state) {
    this.state = state;
  }

  /// Records a valid operation that is about to be proposed.
  ///
  /// @return the action to run once it is applied or abandoned, or null if none is needed
  public @Nullable Runnable track(Operation operation) {
    if (!state.lacksSwaps() || !(operation instanceof Operation.Execute execute)) {
      return null;
    }
    List<Write> writes = new ArrayList<>();
    collect(decode(execute.command()), writes);
    writes.forEach(write -> inFlight.merge(write, 1, Integer::sum));
    return () ->
        writes.forEach(write -> inFlight.computeIfPresent(write, (_, n) -> n == 1 ? null : n - 1));
  }

  /// Returns whether an entry in flight may invalidate the translation of this swap.
  public boolean mayInvalidate(Operation swap) {
    byte[] command = ((Operation.Execute) swap).command();
    if (state.isOversized(command)) {
      return true;
    }
    byte[] key = KvSwap.keyThatKeepsItsLease(command);
    if (key == null) {
      return false;
    }
    KvItem current = KvState.item(state.reader(), key);
    long lease = current == null ? 0 : KvMachine.keeping(current.lease());
    return inFlight
        .subMap(new Write(key, Long.MIN_VALUE), true, new Write(key, Long.MAX_VALUE), true)
        .keySet()
        .stream()
        .anyMatch(write -> write.lease != lease);
  }

  /// Returns the part of a command that can write keys, or null if it has none.
  private static @Nullable Object decode(byte[] command) {
    try {
      if (EtcdMessages.isRequest(command)) {
        return EtcdMessages.COMMANDS.decode(EtcdMessages.unmarked(command));
      } else if (KvAddition.isIn(command)) {
        return KvMessages.ADDITIONS.decode(command);
      } else if (StoreTransaction.isIn(command)) {
        return KvResultSize.transactionIn(command);
      }
      return KvRetention.isIn(command) || !NamedMachines.addressee(command).getKey().isEmpty()
          ? null
          : KvMessages.MUTATIONS.decode(command);
    } catch (MalformedFrame _) {
      return null; // Validation refuses such a command.
    }
  }

  private static void collect(@Nullable Object step, List<Write> writes) {
    switch (step) {
      case KvOp.Put put -> writes.add(new Write(put.key(), put.lease()));
      case KvMutation.PutForTime put -> writes.add(new Write(put.key(), NEW_LEASE));
      case KvAddition addition -> writes.add(new Write(addition.key(), 0));
      case EtcdRequest.Put put when !put.ignoreLease() ->
          writes.add(new Write(put.key(), KvMachine.keeping(put.lease())));
      case KvMutation.Txn txn -> collect(List.of(txn.then(), txn.otherwise()), writes);
      case EtcdRequest.Txn txn -> collect(List.of(txn.success(), txn.failure()), writes);
      case List<?> steps -> steps.forEach(each -> collect(each, writes));
      case null, default -> {} // Commands that are added later need a version that has swaps.
    }
  }
}
