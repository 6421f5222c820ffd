package dev.dcore.sim.searched;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.stable.StableMessages;
import dev.dcore.kernel.internal.raft.RaftMessages;
import dev.dcore.kernel.service.Carrier;
import dev.dcore.kernel.service.Channel;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.transport.MessageTable;
import java.util.function.BiConsumer;

/// Wraps a built-in protocol's message in a service message, because services may not use the
/// built-in message codes.
record Wire(byte[] bytes) {
  private static final MessageTable<Wire> TABLE =
      new MessageTable.Builder<Wire>().plain(Channel.CODE_MIN, "wire", Wire.class).build();

  static <M> Channel<M> channel(
      Host host, MessageTable<M> messages, Carrier carrier, BiConsumer<NodeId, M> receiver) {
    Channel<Wire> wire =
        host.channel(TABLE, carrier, (from, got) -> receiver.accept(from, got.as(messages)));
    return (to, message) ->
        wire.send(to, new Wire(new MessageTable.Typed<>(messages).encode(message)));
  }

  private <M> M as(MessageTable<M> messages) {
    return new MessageTable.Typed<>(messages)
        .decodeOrThrow(bytes, "a message", IllegalStateException::new);
  }

  @Override
  public String toString() {
    return RaftMessages.TABLE.knows(bytes[0])
        ? as(RaftMessages.TABLE).toString()
        : as(StableMessages.TABLE).toString();
  }
}
