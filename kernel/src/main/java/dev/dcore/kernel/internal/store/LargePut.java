package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.etcd.EtcdRules;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A put with the larger size limits of etcd's API, so that every key of an etcd cluster can be
/// imported. Other kinds of store see an [ordinary transaction][TxnCommand], and apply their own
/// limits.
public record LargePut(KvOp.Put put) implements TxnCommand {
  /// The maximum size of the key.
  public static final int KEY_BYTES_MAX = EtcdRules.KEY_BYTES_MAX;

  /// The maximum size of the key and the value together.
  public static final int BYTES_MAX = EtcdRules.REQUEST_BYTES_MAX;

  /// The maximum size of the encoded command. The key counts twice, because it can also appear in
  /// the transaction's condition.
  public static final int COMMAND_BYTES_MAX = BYTES_MAX + KEY_BYTES_MAX + (1 << 10);

  private static final byte[] MARKER_KEY = Bytes.utf8("dcore/large");

  /// Returns the transaction, which succeeds if it has written the key.
  ///
  /// @param replace whether an existing key is overwritten
  public static KvMutation.Txn of(byte[] key, byte[] value, boolean replace) {
    return new KvMutation.Txn(
        replace ? List.of() : List.of(KvCompare.absent(key)),
        List.of(new KvOp.Put(key, value)),
        List.of(new KvOp.Get(MARKER_KEY.clone())));
  }

  /// Returns the large put that a transaction encodes, or null if it encodes none within the
  /// limits.
  static @Nullable LargePut decode(List<KvOp> then, byte[] marker) {
    return Arrays.equals(marker, MARKER_KEY)
            && then.size() == 1
            && then.getFirst() instanceof KvOp.Put put
            && put.key().length <= KEY_BYTES_MAX
            && put.key().length + put.value().length <= BYTES_MAX
        ? new LargePut(put)
        : null;
  }
}
