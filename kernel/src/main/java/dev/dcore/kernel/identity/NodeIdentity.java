package dev.dcore.kernel.identity;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Invariant;
import java.nio.ByteBuffer;

/// The identity that a node stores in its data directory: its id and the number of times it has
/// started.
///
/// ```text
/// offset  0        16       24
///         +--------+--------+
///         |   id   |  boot  |      big endian
///         +--------+--------+
/// ```
///
/// `boot` is 0 if the id was assigned in advance and the node has never started.
///
/// `SlotPair` stores these bytes on disk, and adds a version and a checksum.
@Api
public record NodeIdentity(NodeId id, long boot) {
  /// Encoded size.
  ///
  /// @hidden
  @Internal public static final int BYTES = 24;

  public NodeIdentity {
    Invariant.check(!id.equals(NodeId.NONE), "a node's id must not be zero");
    Invariant.check(boot >= 0 && boot <= Incarnation.BOOT_MAX, "boot number out of range: " + boot);
  }

  /// Returns the identity for the next start on the same directory.
  ///
  /// @hidden
  @Internal
  public NodeIdentity nextBoot() {
    return new NodeIdentity(id, boot + 1);
  }

  /// @hidden
  @Internal
  public byte[] encode() {
    return ByteBuffer.allocate(BYTES).putLong(id.high()).putLong(id.low()).putLong(boot).array();
  }

  /// Decodes an identity.
  ///
  /// @param bytes the exact output of [#encode]; the caller must have verified the checksum
  /// @hidden
  @Internal
  public static NodeIdentity decode(byte[] bytes) {
    Invariant.check(bytes.length == BYTES, "an identity must have " + BYTES + " bytes");
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    return new NodeIdentity(new NodeId(buffer.getLong(), buffer.getLong()), buffer.getLong());
  }
}
