package dev.dcore.kernel.internal.store.mvcc;

import dev.dcore.kernel.persistence.state.StateView;

/// Computes how much of the store's capacity its data uses. The size depends only on the keys and
/// values, not on the storage engine, so all replicas compute the same number.
public final class StateSize {
  /// Estimated heap overhead per key, in bytes, excluding the key and value themselves.
  public static final int KEY_OVERHEAD_BYTES = 128;

  private StateSize() {}

  public static long heldBytes(StateView view) {
    return view.keyAndValueBytes() + view.keys() * KEY_OVERHEAD_BYTES;
  }
}
