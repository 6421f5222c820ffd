package dev.dcore.sim.picture;

import dev.dcore.kernel.channels.Envelope;
import dev.dcore.kernel.cluster.ClusterMessages;
import dev.dcore.kernel.cluster.events.EventMessages;
import dev.dcore.kernel.cluster.stable.StableMessages;
import dev.dcore.kernel.cluster.swim.SwimMessages;
import dev.dcore.kernel.consensus.RaftMessages;
import dev.dcore.kernel.leaderless.DatagramMessage;
import dev.dcore.kernel.messaging.RequestMessages;
import dev.dcore.kernel.store.ClientMessages;
import dev.dcore.kernel.transport.Frame;
import dev.dcore.kernel.transport.MalformedFrame;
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
