package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.etcd.EtcdRules;
import dev.dcore.kernel.transport.MalformedFrame;
import java.util.Arrays;
import java.util.List;

/// A put with the larger size limits of etcd's API, so that every key of an etcd cluster can be
/// imported.
///
/// It is encoded as a transaction whose `otherwise` branch reads a marker key that is never stored.
/// Earlier releases and other stores therefore see an ordinary transaction, and apply their own
/// limits.
@Internal
public final class LargePut {
  /// The maximum size of the key.
  public static final int KEY_BYTES_MAX = EtcdRules.KEY_BYTES_MAX;

  /// The maximum size of the key and the value together.
  public static final int BYTES_MAX = EtcdRules.REQUEST_BYTES_MAX;

  /// The maximum size of the encoded command. The key counts twice, because it can also appear in
  /// the transaction's condition.
  public static final int COMMAND_BYTES_MAX = BYTES_MAX + KEY_BYTES_MAX + (1 << 10);

  private static final byte[] MARKER_KEY = Bytes.utf8("dcore/large");

  private LargePut() {}

  /// Returns the transaction, which succeeds if it has written the key.
  ///
  /// @param replace whether an existing key is overwritten
  public static KvMutation.Txn of(byte[] key, byte[] value, boolean replace) {
    return new KvMutation.Txn(
        replace ? List.of() : List.of(KvCompare.absent(key)),
        List.of(new KvOp.Put(key, value)),
        List.of(new KvOp.Get(MARKER_KEY.clone())));
  }

  /// Returns whether the transaction encodes a large put and is within the size limits above.
  static boolean matches(KvMutation.Txn txn) {
    return txn.otherwise().size() == 1
        && txn.otherwise().getFirst() instanceof KvOp.Get(byte[] marker)
        && Arrays.equals(marker, MARKER_KEY)
        && txn.then().size() == 1
        && txn.then().getFirst() instanceof KvOp.Put(byte[] key, byte[] value, long _)
        && key.length <= KEY_BYTES_MAX
        && key.length + value.length <= BYTES_MAX;
  }

  /// Returns whether an encoded command is a large put within the size limits.
  static boolean matches(byte[] command) {
    try {
      return KvMessages.MUTATIONS.decode(command) instanceof KvMutation.Txn txn && matches(txn);
    } catch (MalformedFrame _) {
      return false;
    }
  }
}
