package dev.dcore.kernel.internal.store.etcd;

import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;

/// Reports how much of its lease quota each owner uses. The quota limits how much memory an owner
/// can occupy with leases that hold no data. The report covers leases granted through etcd's API
/// and through dcore's native API.
///
/// @param limitBytes the quota per owner
/// @param owners the usage of each owner, largest first
public record LeaseUsage(long limitBytes, List<Owner> owners) {
  public static final RecordCodec<LeaseUsage> CODEC =
      RecordCodec.plain("usage of leases", LeaseUsage.class);

  /// Maximum length of an owner's name, which is stored with each lease. Longer names are
  /// truncated, so users whose names differ only after this length share a quota.
  private static final int NAME_CHARACTERS_MAX = 64;

  /// One owner's usage.
  ///
  /// @param etcd whether the leases were granted through etcd's API
  /// @param name the result of [#etcdOwner] or [#nativeOwner]
  public record Owner(boolean etcd, String name, long usedBytes) {}

  /// Returns the encoded query that asks the quota state machine for this report.
  public static byte[] query() {
    // The query consists only of its type code.
    return new byte[] {2};
  }

  /// Returns the owner's name for a lease of etcd's API: the user's name, truncated if necessary.
  public static String etcdOwner(String caller) {
    int[] prefix = caller.codePoints().limit(NAME_CHARACTERS_MAX).toArray();
    return new String(prefix, 0, prefix.length);
  }

  /// Returns the owner's name for a lease of the native API: the upper 32 bits of the lease id, in
  /// hexadecimal. All leases of one owner share these bits.
  public static String nativeOwner(long lease) {
    return Long.toHexString(lease >>> Integer.SIZE);
  }
}
