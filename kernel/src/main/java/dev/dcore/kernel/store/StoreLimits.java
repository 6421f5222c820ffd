package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.base.limits.MemoryBudget;
import dev.dcore.kernel.internal.store.mvcc.StateSize;

/// The size limits of a replicated store. They are checked when a command is proposed, not when it
/// is applied, so existing log entries stay valid when the limits change.
///
/// @param keyBytesMax the maximum size of a key
/// @param valueBytesMax the maximum size of a value
/// @param requestBytesMax the maximum size of a command, including all its keys and values
/// @param operationsMax the maximum number of comparisons in a transaction, and of steps in each
///   branch
/// @param stateBytesMax the maximum total size of all keys and values, including
///   [#KEY_OVERHEAD_BYTES] per key
@Api
public record StoreLimits(
    int keyBytesMax,
    int valueBytesMax,
    int requestBytesMax,
    int operationsMax,
    long stateBytesMax) {
  /// Estimated heap overhead per key, in bytes, excluding the key and value themselves.
  public static final int KEY_OVERHEAD_BYTES = StateSize.KEY_OVERHEAD_BYTES;

  /// The default limits. Keys must be short, because they are stored several times and compared at
  /// each level of the storage tree. With these limits, a request fits easily in one log record,
  /// and a transaction takes about a millisecond.
  public static final StoreLimits DEFAULT =
      new StoreLimits(1 << 10, 512 << 10, 768 << 10, 128, 256L << 20);

  private static final int DISK_DIVISOR = 4;

  public StoreLimits {
    Invariant.check(
        keyBytesMax > 0 && valueBytesMax >= 0 && requestBytesMax > 0 && operationsMax > 0,
        "the limits must be positive");
  }

  /// Returns the default limits for a replica with this maximum heap size.
  ///
  /// @hidden
  @Internal
  public static StoreLimits ofHeap(long heapBytes) {
    return DEFAULT.withStateBytes(new MemoryBudget(heapBytes).storeBytes());
  }

  /// Returns the default limits for a replica whose state is on a disk of this size. They leave
  /// room for a second copy while the state is being replaced, and for other agents on the same
  /// disk.
  ///
  /// @hidden
  @Internal
  public static StoreLimits ofDisk(long diskBytes) {
    return DEFAULT.withStateBytes(diskBytes / DISK_DIVISOR);
  }

  /// Returns a copy with another limit for the whole state.
  ///
  /// @hidden
  @Internal
  public StoreLimits withStateBytes(long bytes) {
    return new StoreLimits(keyBytesMax, valueBytesMax, requestBytesMax, operationsMax, bytes);
  }
}
