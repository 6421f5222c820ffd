package dev.dcore.kernel.internal.wire;

import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;
import java.util.stream.IntStream;

/// A message of a channel that shares a code with an earlier channel of its node. The earlier
/// channel sends its messages bare, and the later one adds its *id*:
///
/// ```text
/// | 48 bits: hash of the table's name | 16 bits: earlier tables of that name, plus one |
/// ```
///
/// A node that lacks the channel therefore drops its messages, and never gives them to another.
///
/// @param code the message's code in the channel's table
/// @param body the encoded message
public record Envelope(long channel, int code, byte[] body) {
  /// The id of a channel that needs no envelopes.
  public static final long BARE = 0;

  private static final int INSTANCE_BITS = 16;

  private static final RecordCodec<Envelope> CODEC =
      RecordCodec.<Envelope>of("envelope")
          .fixed(1, Envelope::channel)
          .number(2, Envelope::code)
          .bytes(3, Envelope::body)
          .build(fields -> new Envelope(fields.number(1), fields.integer(2), fields.bytes(3)));

  /// The envelopes that may arrive in a datagram.
  public static final MessageTable<Envelope> DATAGRAMS =
      new MessageTable.Builder<Envelope>().add(126, Envelope.class, CODEC).build();

  /// The envelopes that may arrive only on a stream.
  public static final MessageTable<Envelope> STREAMS =
      new MessageTable.Builder<Envelope>().add(127, Envelope.class, CODEC).build();

  /// Returns the id of a new channel.
  ///
  /// @param earlier the tables of the channels that the node's services have opened so far
  public static long channelOf(MessageTable<?> table, List<? extends MessageTable<?>> earlier) {
    boolean sharesCode =
        IntStream.range(0, MessageTable.CODES)
            .filter(table::knows)
            .anyMatch(code -> earlier.stream().anyMatch(each -> each.knows(code)));
    long namesakes = earlier.stream().filter(each -> each.name().equals(table.name())).count();
    return sharesCode ? hash(table) << INSTANCE_BITS | (namesakes + 1) : BARE;
  }

  private static long hash(MessageTable<?> table) {
    return Mix.combine(0, table.name()) >>> INSTANCE_BITS;
  }

  public static <M> Envelope of(long channel, MessageTable<M> table, M message) {
    return new Envelope(channel, table.typeOf(message), table.encode(message));
  }

  /// Returns whether the message belongs to a channel with this table.
  public boolean belongsTo(MessageTable<?> table) {
    return channel >>> INSTANCE_BITS == hash(table);
  }

  public <M> M open(MessageTable<M> table) throws MalformedFrame {
    return table.decode(code, body);
  }
}
