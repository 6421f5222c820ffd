package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.StateReader;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A compare-and-set (*swap*) that needs only one command, and can preserve the key's lease. It is
/// [encoded][TxnCommand] as this transaction:
///
/// ```text
/// if    the key has the expected value, and its version is below 0
/// then  put the key
/// else  get the key
/// ```
///
/// The version comparison is always false, and carries the marker in its unused value field. The
/// store skips it. etcd, ZooKeeper and a store below [StoreVersion#SWAP] take the `else` branch. If
/// that branch returns the expected value, the caller must write the key with a second command. Its
/// later writes could overtake that command, so a leader holds each swap until it has raised the
/// version.
///
/// A mismatch is no error, even if the write lacks space or rights. If the write is rejected, the
/// [#comparison()] still runs, so that a mismatch is reported in the order of the caller's writes.
///
/// @param keepsLease whether the key keeps its current lease, instead of getting that of `put`
/// @param otherwise the steps that run after a mismatch
public record KvSwap(KvCompare expected, KvOp.Put put, boolean keepsLease, List<KvOp> otherwise)
    implements TxnCommand {
  /// A special lease id, which means that the key keeps its current lease.
  public static final long KEPT_LEASE = -1;

  private static final byte[] KEEPS_LEASE = Bytes.utf8("dcore/swap");
  private static final byte[] SETS_LEASE = Bytes.utf8("dcore/swap-lease");

  /// Encodes a swap that sets `key` to `value` if its current value is `expected`.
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

  /// Returns the swap that a transaction encodes, or null if it encodes none.
  static @Nullable KvSwap decode(KvMutation.Txn txn) {
    if (txn.compares().size() != 2
        || txn.compares().getLast().target() != KvCompare.Target.VERSION
        || txn.then().size() != 1
        || !(txn.then().getFirst() instanceof KvOp.Put put)) {
      return null;
    }
    byte[] mark = txn.compares().getLast().value();
    boolean keepsLease = Arrays.equals(mark, KEEPS_LEASE);
    return keepsLease || Arrays.equals(mark, SETS_LEASE)
        ? new KvSwap(txn.compares().getFirst(), put, keepsLease, txn.otherwise())
        : null;
  }

  /// Returns the [#comparison()] of a swap, or null for any other command.
  public static KvMutation.@Nullable Txn comparison(KvMutation command) {
    KvSwap swap = command instanceof KvMutation.Txn txn ? decode(txn) : null;
    return swap == null ? null : swap.comparison();
  }

  /// Returns this swap without its write: a transaction that reads the key, and succeeds if the key
  /// has the expected value. It reads only what the swap would, because the leader has budgeted for
  /// that result.
  ///
  /// @return null if a mismatch would do more than read the key
  KvMutation.@Nullable Txn comparison() {
    for (KvOp step : otherwise) {
      if (!(step instanceof KvOp.Get get && Arrays.equals(get.key(), expected.key()))) {
        return null;
      }
    }
    return new KvMutation.Txn(List.of(expected), otherwise, otherwise);
  }

  /// Returns the plain transaction that has the effect of this swap on the state.
  KvMutation.Txn resolve(StateReader state) {
    KvItem current = keepsLease ? KvState.item(state, put.key()) : null;
    long lease = current == null ? put.lease() : KvMachine.keeping(current.lease());
    return new KvMutation.Txn(
        List.of(expected), List.of(new KvOp.Put(put.key(), put.value(), lease)), otherwise);
  }
}
