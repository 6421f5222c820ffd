package dev.dcore.kernel.etcd;

import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;

/// Who uses the allowances for leases that hold no data, in etcd's API and in the native one.
///
/// @param limitBytes of each allowance
/// @param owners the largest first
public record LeaseUsage(long limitBytes, List<Owner> owners) {
  public static final RecordCodec<LeaseUsage> CODEC =
      RecordCodec.plain("usage of leases", LeaseUsage.class);

  /// Bounds what a name adds to each lease. Users whose names differ only later share an allowance.
  private static final int NAME_CHARACTERS_MAX = 64;

  /// @param name in etcd's API from [#etcdOwner], and else from [#nativeOwner]
  public record Owner(boolean etcd, String name, long usedBytes) {}

  /// Returns the query for this record, which is addressed to the quotas' state machine.
  public static byte[] query() {
    return new byte[] {2};
  }

  public static String etcdOwner(String caller) {
    int[] kept = caller.codePoints().limit(NAME_CHARACTERS_MAX).toArray();
    return new String(kept, 0, kept.length);
  }

  /// Returns the eight hexadecimal digits with which all lease ids of the same holder begin.
  public static String nativeOwner(long lease) {
    return Long.toHexString(lease >>> Integer.SIZE);
  }
}
