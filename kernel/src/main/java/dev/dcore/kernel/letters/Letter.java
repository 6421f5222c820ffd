package dev.dcore.kernel.letters;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.messaging.RequestMessage;
import dev.dcore.kernel.transport.RecordCodec;

/// A message of one application to another.
///
/// @param name what it is about: the name of its type, or of a topic
/// @param topic whether all subscribers of that topic get it, rather than the one handler
/// @param timeoutNanos how long the sender waits for an answer from when it was sent; 0 for a
///   message without one
/// @param position its end among all that its sender sent to this member without waiting for
///   answers, see [SendWindow]; 0 for all else
@Internal
public record Letter(String name, boolean topic, byte[] body, long timeoutNanos, long position) {
  private static final int NAME_MAX = 200;

  /// It fits into a request with its name.
  public static final int BODY_BYTES_MAX = RequestMessage.BODY_BYTES_MAX - (4 << 10);

  /// Of a single request; the others are in a [RequestBatch] or a [Parcel].
  static final RecordCodec<Letter> CODEC =
      RecordCodec.<Letter>of("letter")
          .text(1, Letter::name)
          .bytes(3, Letter::body)
          .number(4, Letter::timeoutNanos)
          .build(in -> new Letter(in.text(1), false, in.bytes(3), in.number(4)));

  public Letter(String name, boolean topic, byte[] body, long timeoutNanos) {
    this(name, topic, body, timeoutNanos, 0);
  }

  /// @throws IllegalArgumentException in one sentence for people
  public Letter {
    requireName(name);
    if (timeoutNanos < 0) {
      throw new IllegalArgumentException("a timeout must be positive");
    }
  }

  /// @throws IllegalArgumentException in one sentence for people
  public static void requireName(String name) {
    if (name.isBlank() || name.length() > NAME_MAX) {
      throw new IllegalArgumentException(
          "the name of a message or topic must have 1 to " + NAME_MAX + " characters");
    }
  }
}
