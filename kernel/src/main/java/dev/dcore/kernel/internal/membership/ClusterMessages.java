package dev.dcore.kernel.internal.membership;

import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.internal.identity.ClusterIds;
import dev.dcore.kernel.internal.wire.encoding.EnumCodes;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;

/// The codec of the [ClusterIds] datagram, and the wire codes of member states.
///
/// After two clusters merge, their members use different cluster ids at first. A node that notices
/// a member with a different id sends it this datagram, which lists the cluster's current and
/// former ids. All members thus converge on one id.
public final class ClusterMessages {
  /// The message code, which is distinct from the codes of the membership protocol.
  public static final int IDS_CODE = 22;

  public static final MessageTable<ClusterIds> TABLE =
      new MessageTable.Builder<ClusterIds>()
          .add(
              IDS_CODE,
              ClusterIds.class,
              RecordCodec.<ClusterIds>of("cluster ids")
                  .bytes(1, ClusterIds::encode)
                  .build(in -> ClusterIds.decode(in.bytes(1))))
          .build();

  /// The encoding of member states in all messages and files.
  public static final EnumCodes<MemberState> STATES =
      EnumCodes.of(MemberState.ALIVE, MemberState.SUSPECT, MemberState.DEAD, MemberState.LEFT);

  private ClusterMessages() {}
}
