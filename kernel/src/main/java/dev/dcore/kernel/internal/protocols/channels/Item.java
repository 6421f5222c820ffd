package dev.dcore.kernel.internal.protocols.channels;

import dev.dcore.kernel.transport.RecordCodec;

/// A reliable message with its sequence number.
///
/// @param number the sequence number, or 0 until the sender has assigned one. It increases with
///   each message to the same receiver on the same channel
/// @param name the message's type, as in [dev.dcore.kernel.internal.protocols.rpc.Letter]
public record Item(long number, String name, byte[] body) {
  static final RecordCodec<Item> CODEC =
      RecordCodec.<Item>of("item")
          .number(1, Item::number)
          .text(2, Item::name)
          .bytes(3, Item::body)
          .build(in -> new Item(in.number(1), in.text(2), in.bytes(3)));
}
