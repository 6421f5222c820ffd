package dev.dcore.node.internal.store.gossip;

import dev.dcore.kernel.transport.RecordCodec;

/// The value of one key in the replicated map of the [GossipStore]. The fields are encoded with the
/// numbers below, so new fields must be added at the end.
///
/// ```text
/// 1 value | 2 owner | 3 lease | 4 ttlNanos | 5 run | 6 expires
/// ```
///
/// @param owner the name of the member that granted the lease
/// @param lease the id of the key's lease, or 0 if it has none. Without a lease, only `value` is
///   meaningful
/// @param ttlNanos the lease's time to live, stored so that the owner can restore the lease after a
///   restart
/// @param run the owner's [run id][Vouch#run] at the time of the write; it changes at each restart
/// @param expires whether the key was put with its own time to live, which every replica enforces
@SuppressWarnings("ArrayRecordComponent") // Rows are never compared with equals.
record Row(byte[] value, String owner, long lease, long ttlNanos, long run, boolean expires) {
  static final RecordCodec<Row> CODEC = RecordCodec.plain("gossiped key", Row.class);

  /// Returns a row without a lease or a time to live.
  static Row permanent(byte[] value) {
    return new Row(value, "", 0, 0, 0, false);
  }

  boolean isLeasedBy(String member) {
    return lease != 0 && owner.equals(member);
  }

  /// Returns whether only the lease's owner can expire this row. Such a row is visible only while
  /// the owner keeps confirming its leases (see [Vouch]).
  boolean needsOwner() {
    return lease != 0 && !expires;
  }
}
