package dev.dcore.node.internal.store.gossip;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.kernel.persistence.state.KeyRange;

/// Builds the keys of the marker rows that record which leases are [dormant][OwnLeases#dormant], so
/// that this state survives restarts. A lease is dormant if it ran out while the member that owns
/// it was down. Its keys stay hidden until it is renewed.
///
/// A mark is a separate empty row, attached to the lease and hidden from users. Setting a flag in
/// the lease's existing rows instead could overwrite a user's concurrent write.
final class DormantMarks {
  private static final String PREFIX = "dcore/dormant/";
  private static final KeyRange ALL = KeyRange.ofPrefix(PREFIX.getBytes(UTF_8));

  private DormantMarks() {}

  static byte[] key(String owner, long lease) {
    return (PREFIX + owner + "/" + lease).getBytes(UTF_8);
  }

  static KeyRange rangeOf(String owner) {
    return KeyRange.ofPrefix((PREFIX + owner + "/").getBytes(UTF_8));
  }

  static boolean isMark(byte[] key) {
    return ALL.contains(key);
  }
}
