package dev.dcore.kernel.internal.protocols.rpc;

import dev.dcore.kernel.internal.wire.RequestMessage;
import dev.dcore.kernel.transport.RecordCodec;

/// A request or one-way message that the application sends from one node to another.
///
/// @param name the name of the message's type, or of a topic
/// @param topic whether the message is for all subscribers of the topic `name`, instead of a single
///   handler
/// @param timeoutNanos how long the sender waits for a reply, or 0 for a one-way message
/// @param position the offset at which this message ends in the sender's stream, for flow control
///   (see [SendWindow]). It is set only in received one-way messages, and is 0 otherwise
public record Letter(String name, boolean topic, byte[] body, long timeoutNanos, long position) {
  private static final int NAME_MAX = 200;

  /// The largest body. It leaves room for the name within a request.
  public static final int BODY_BYTES_MAX = RequestMessage.BODY_BYTES_MAX - (4 << 10);

  /// Encodes a request that is sent on its own. Batched requests are encoded by [RequestBatch], and
  /// one-way messages by [Parcel].
  static final RecordCodec<Letter> CODEC =
      RecordCodec.<Letter>of("letter")
          .text(1, Letter::name)
          .bytes(3, Letter::body)
          .number(4, Letter::timeoutNanos)
          .build(in -> new Letter(in.text(1), false, in.bytes(3), in.number(4)));

  public Letter(String name, boolean topic, byte[] body, long timeoutNanos) {
    this(name, topic, body, timeoutNanos, 0);
  }

  /// @throws IllegalArgumentException if the name is invalid or the timeout is negative
  public Letter {
    requireName(name);
    if (timeoutNanos < 0) {
      throw new IllegalArgumentException("a timeout must not be negative");
    }
  }

  /// @throws IllegalArgumentException if the name is blank or too long
  public static void requireName(String name) {
    if (name.isBlank() || name.length() > NAME_MAX) {
      throw new IllegalArgumentException(
          "the name of a message or topic must have 1 to " + NAME_MAX + " characters");
    }
  }
}
