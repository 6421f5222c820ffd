package dev.dcore.node.internal.store.gossip;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.state.KeyRange;
import java.util.Arrays;

/// A hidden row that records for how long an [inherited][OwnLeases] lease has not been renewed, so
/// that the lease ends although its owner keeps restarting. The row is attached to the lease, and a
/// renewal deletes it.
///
/// ```text
/// key                            value
/// dcore/lease-age/OWNER/LEASE    nanoseconds:8, the owner's node id as text
/// ```
///
/// A backup lacks later renewals. A restored member has a new id, and so ignores the age.
final class LeaseAge {
  private static final String PREFIX = "dcore/lease-age/";
  private static final KeyRange ALL = KeyRange.ofPrefix(PREFIX.getBytes(UTF_8));

  private LeaseAge() {}

  static byte[] key(String owner, long lease) {
    return (PREFIX + owner + "/" + lease).getBytes(UTF_8);
  }

  static boolean isKey(byte[] key) {
    return ALL.contains(key);
  }

  static byte[] encode(long nanos, NodeId owner) {
    return Bytes.joined(Bytes.ofLong(nanos), Bytes.utf8(owner.toString()));
  }

  /// Returns the age in a row, or 0 unless this owner wrote it.
  static long decode(byte[] value, NodeId owner) {
    long nanos = value.length < Long.BYTES ? 0 : Bytes.getLong(value, 0);
    return Arrays.equals(value, encode(nanos, owner)) ? nanos : 0;
  }
}
