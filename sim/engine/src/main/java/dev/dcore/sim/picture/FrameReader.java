package dev.dcore.sim.picture;

import dev.dcore.kernel.internal.membership.ClusterMessages;
import dev.dcore.kernel.internal.membership.events.EventMessages;
import dev.dcore.kernel.internal.membership.stable.StableMessages;
import dev.dcore.kernel.internal.membership.swim.SwimMessages;
import dev.dcore.kernel.internal.protocols.crdt.DatagramMessage;
import dev.dcore.kernel.internal.raft.RaftMessages;
import dev.dcore.kernel.internal.store.client.ClientMessages;
import dev.dcore.kernel.internal.wire.Envelope;
import dev.dcore.kernel.internal.wire.Frame;
import dev.dcore.kernel.internal.wire.RequestMessages;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.transport.MessageTable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decodes the frames of a recorded run, those of users' services included.
final class FrameReader {
  private final List<MessageTable<?>> tables =
      new ArrayList<>(
          List.of(
              SwimMessages.TABLE,
              ClusterMessages.TABLE,
              StableMessages.TABLE,
              EventMessages.TABLE,
              RequestMessages.TABLE,
              DatagramMessage.TABLE,
              RaftMessages.TABLE,
              ClientMessages.TABLE,
              Envelope.DATAGRAMS,
              Envelope.STREAMS));

  void add(MessageTable<?> table) {
    if (!tables.contains(table)) {
      tables.add(table);
    }
  }

  /// Returns a frame's message, or null if it is unreadable or of an unknown type.
  @Nullable Object read(byte[] bytes, boolean datagram) {
    try {
      Frame frame = datagram ? Frame.ofDatagram(bytes) : Frame.ofStreamFrame(bytes);
      for (MessageTable<?> table : tables) {
        if (table.knows(frame.type())) {
          return opened(table.decode(frame.type(), frame.body()));
        }
      }
      return null;
    } catch (MalformedFrame _) {
      return null;
    }
  }

  private Object opened(Object message) throws MalformedFrame {
    for (MessageTable<?> table : tables) {
      if (message instanceof Envelope envelope && envelope.belongsTo(table)) {
        return envelope.open(table);
      }
    }
    return message;
  }
}
