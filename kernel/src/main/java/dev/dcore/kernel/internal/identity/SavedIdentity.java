package dev.dcore.kernel.internal.identity;

import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.base.Bytes;
import java.util.Arrays;

/// The content of a node's identity files: its own identity, followed by the ids of its cluster.
///
/// ```text
/// offset  0          24
///         +----------+-------------+
///         | identity | cluster ids |      absent until the node has joined a cluster
///         +----------+-------------+
/// ```
public record SavedIdentity(NodeIdentity identity, ClusterIds cluster) {
  public byte[] encode() {
    return Bytes.joined(identity.encode(), cluster.encode());
  }

  /// Parses the content of an identity file.
  ///
  /// @param bytes the output of [#encode]; the caller must have verified the checksum
  public static SavedIdentity decode(byte[] bytes) {
    return new SavedIdentity(
        NodeIdentity.decode(Arrays.copyOf(bytes, Math.min(bytes.length, NodeIdentity.BYTES))),
        ClusterIds.decode(
            Arrays.copyOfRange(bytes, Math.min(bytes.length, NodeIdentity.BYTES), bytes.length)));
  }
}
