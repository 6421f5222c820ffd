package dev.dcore.kernel.internal.membership.stable;

import dev.dcore.kernel.cluster.StableMember;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;

/// The wire codes and schemas of [StableMessage], for which codes 64 to 95 are reserved.
public final class StableMessages {
  private static final RecordCodec<StableMember> MEMBER =
      RecordCodec.plain("stable member", StableMember.class);

  /// The body of [StableMessage.WholeView].
  public static final RecordCodec<StableView> VIEW =
      RecordCodec.<StableView>of("stable view")
          .number(1, StableView::lineage)
          .number(2, StableView::number)
          .list(3, MEMBER, StableView::members)
          .build(in -> new StableView(in.number(1), in.number(2), in.list(3, MEMBER)));

  /// Maps each message type to its wire code. A code must never be reused for another type.
  public static final MessageTable<StableMessage> TABLE =
      new MessageTable.Builder<StableMessage>()
          .plain(64, "announce", StableMessage.Announce.class)
          .plain(65, "prepare", StableMessage.Prepare.class)
          .plain(66, "accepted", StableMessage.Accepted.class)
          .plain(67, "refused", StableMessage.Refused.class)
          .plain(68, "promise", StableMessage.Promise.class)
          .plain(69, "accept", StableMessage.Accept.class)
          .plain(70, "pull", StableMessage.Pull.class)
          .plain(71, "cuts", StableMessage.Cuts.class)
          .plain(72, "whole view", StableMessage.WholeView.class)
          .build();

  private static final int LAST_DATAGRAM_CODE = 69;
  private static final int FIRST_STREAM_CODE = 68;

  private StableMessages() {}

  /// Returns whether a datagram may carry messages with this code.
  public static boolean onDatagrams(int code) {
    return code <= LAST_DATAGRAM_CODE;
  }

  /// Returns whether a stream may carry messages with this code. `Promise` and `Accept` messages
  /// use a stream only if the membership change in them is too large for a datagram.
  public static boolean onStreams(int code) {
    return code >= FIRST_STREAM_CODE;
  }
}
