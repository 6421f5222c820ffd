package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.base.Invariant;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A compare-and-set (*swap*) that needs only one command, and can preserve the key's lease.
///
/// A swap is encoded as the following transaction, so that permissions, quotas and the audit log
/// treat it like any other transaction:
///
/// ```text
/// if    the key has the expected value, and its version is below 0
/// then  put the key
/// else  get the key
/// ```
///
/// The version comparison is always false. It exists only to carry a marker in its unused value
/// field, which identifies the transaction as a swap. A store at command version [#VERSION] or
/// later recognizes the marker and skips the comparison.
///
/// Older versions and other kinds of store always take the `else` branch. If that branch returns
/// the expected value, the caller knows that swaps are not supported, and must write the key with a
/// second command. The caller's later writes can overtake that command, so a leader that is about
/// to reach [#VERSION] holds each swap until then.
///
/// A mismatch is no error, even if the write lacks space or rights. To find it in the order of the
/// caller's writes, whoever refuses the write evaluates the swap's [#comparison] in its place, and
/// answers with either the mismatch or the refusal. A swap succeeds only if it has written its key.
@Internal
public final class KvSwap {
  /// A special lease id, which means that the key keeps its current lease.
  public static final long KEPT_LEASE = -1;

  static final int VERSION = 6;

  private static final byte[] KEEPS_LEASE = Bytes.utf8("dcore/swap");
  private static final byte[] SETS_LEASE = Bytes.utf8("dcore/swap-lease");

  private KvSwap() {}

  /// Builds a swap that sets `key` to `value` if its current value is `expected`.
  ///
  /// @param lease the key's new lease, 0 for none, or [#KEPT_LEASE]
  public static KvMutation.Txn of(byte[] key, byte[] expected, byte[] value, long lease) {
    boolean keepsLease = lease == KEPT_LEASE;
    byte[] mark = (keepsLease ? KEEPS_LEASE : SETS_LEASE).clone();
    return new KvMutation.Txn(
        List.of(KvCompare.valueIs(key, expected), never(key, mark)),
        List.of(new KvOp.Put(key, value, keepsLease ? 0 : lease)),
        List.of(new KvOp.Get(key)));
  }

  /// Returns a comparison that is always false.
  static KvCompare never(byte[] key, byte[] mark) {
    return new KvCompare(key, KvCompare.Target.VERSION, KvCompare.Relation.LESS, 0, mark);
  }

  /// Returns a swap without its write: a transaction that reads the key, and succeeds if the key
  /// has the expected value. Returns null for any other command.
  ///
  /// It reads only what the swap would, because the leader has budgeted for that result.
  public static KvMutation.@Nullable Txn comparison(KvMutation command) {
    if (!(command instanceof KvMutation.Txn swap && is(swap))) {
      return null;
    }
    KvCompare expected = swap.compares().getFirst();
    for (KvOp step : swap.otherwise()) {
      if (!(step instanceof KvOp.Get get && Arrays.equals(get.key(), expected.key()))) {
        return null;
      }
    }
    return new KvMutation.Txn(List.of(expected), swap.otherwise(), swap.otherwise());
  }

  /// Like [#comparison(KvMutation)], for an encoded command.
  static KvMutation.@Nullable Txn comparisonIn(byte[] command) {
    return isIn(command) ? comparison(decode(command)) : null;
  }

  /// Returns whether an encoded command is a swap.
  static boolean isIn(byte[] command) {
    KvMutation.Txn txn = KvResultSize.transactionIn(command);
    return txn != null && !StoreTransaction.isIn(command) && is(txn);
  }

  private static boolean is(KvMutation.Txn txn) {
    return txn.compares().size() == 2
        && txn.compares().getLast().target() == KvCompare.Target.VERSION
        && (hasMark(txn, KEEPS_LEASE) || hasMark(txn, SETS_LEASE))
        && txn.then().size() == 1
        && txn.then().getFirst() instanceof KvOp.Put;
  }

  private static boolean hasMark(KvMutation.Txn txn, byte[] mark) {
    return Arrays.equals(txn.compares().getLast().value(), mark);
  }

  private static KvMutation.Txn decode(byte[] command) {
    return Invariant.present(KvResultSize.transactionIn(command), "a swap must be a transaction");
  }

  /// Converts a swap into the equivalent plain transaction for this state. Returns any other
  /// transaction unchanged.
  static KvMutation.Txn resolve(KvMutation.Txn txn, StateReader state) {
    if (!is(txn)) {
      return txn;
    }
    KvOp.Put put = (KvOp.Put) txn.then().getFirst();
    KvItem current = hasMark(txn, KEEPS_LEASE) ? KvState.item(state, put.key()) : null;
    long lease = current == null ? put.lease() : KvMachine.keeping(current.lease());
    return new KvMutation.Txn(
        List.of(txn.compares().getFirst()),
        List.of(new KvOp.Put(put.key(), put.value(), lease)),
        txn.otherwise());
  }
}
