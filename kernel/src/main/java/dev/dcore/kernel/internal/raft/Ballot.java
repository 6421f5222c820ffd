package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.identity.NodeId;
import java.nio.ByteBuffer;

/// Raft's persistent `currentTerm` and `votedFor` (section 3.8 of Ongaro's dissertation). Both are
/// made durable before the node sends a message that depends on them, so a node never votes twice
/// in a term, even across a restart.
///
/// @param term the latest term that the node has seen
/// @param votedFor its vote in that term, [NodeId#NONE] if it has not voted, or [#FORGOTTEN]
public record Ballot(long term, NodeId votedFor) {
  static final int BYTES = 24;

  /// The value of `votedFor` after the stored ballot was lost. The node may have voted in this term
  /// or any later one.
  static final NodeId FORGOTTEN = new NodeId(-1, -1);

  /// The ballot of a node whose term and vote were damaged or missing on disk.
  public static final Ballot LOST = new Ballot(0, FORGOTTEN);

  /// The ballot of a node that has seen no term.
  public static final Ballot NONE = new Ballot(0, NodeId.NONE);

  /// Whether the node does not know how it has voted; see `LogLossRecovery`.
  public boolean lost() {
    return votedFor.equals(FORGOTTEN);
  }

  public byte[] encode() {
    return ByteBuffer.allocate(BYTES)
        .putLong(term)
        .putLong(votedFor.high())
        .putLong(votedFor.low())
        .array();
  }

  /// @throws IllegalArgumentException if the bytes are not a ballot
  public static Ballot decode(byte[] bytes) {
    if (bytes.length != BYTES) {
      throw new IllegalArgumentException("a ballot has " + BYTES + " bytes");
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return new Ballot(in.getLong(), new NodeId(in.getLong(), in.getLong()));
  }
}
