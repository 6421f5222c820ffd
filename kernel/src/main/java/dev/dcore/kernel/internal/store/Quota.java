package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.Arrays;

/// A storage quota and its current usage. It limits the total size of the keys, queues, locks and
/// other objects whose names begin with `prefix`. When a quota is created, [QuotaMachine] counts
/// the existing records page by page, in key order.
///
/// @param usedBytes the exact size of the records that have been counted so far
/// @param uncounted the storage key at which the initial count will resume, or an empty array once
///   the count is complete
public record Quota(String prefix, long limitBytes, long usedBytes, byte[] uncounted) {
  static final RecordCodec<Quota> CODEC = RecordCodec.plain("quota", Quota.class);

  /// Returns whether the records that existed when the quota was set are still being counted.
  public boolean counting() {
    return uncounted.length > 0;
  }

  public long roomBytes() {
    return Math.max(0, limitBytes - usedBytes);
  }

  /// Returns the error for a write that does not fit. Sessions store it, so it must never change.
  public String refusal() {
    return "the quota of %s bytes for \"%s\" has no room for this write; delete data under that prefix, or have the quota raised"
        .formatted(limitBytes, prefix);
  }

  boolean hasCounted(byte[] key) {
    return !counting() || Arrays.compareUnsigned(key, uncounted) < 0;
  }

  Quota plus(long bytes) {
    return new Quota(prefix, limitBytes, usedBytes + bytes, uncounted);
  }

  static byte[] key(String prefix) {
    return Bytes.utf8(prefix);
  }

  static Quota decode(byte[] stored) {
    return CODEC.decodeOwn(stored, "a quota");
  }
}
