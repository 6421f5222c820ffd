package dev.dcore.node.internal.messaging;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.internal.protocols.rpc.Letter;
import dev.dcore.node.internal.base.Failures;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionException;

/// Transfers a message that is too large for one [Letter], the envelope in which nodes exchange
/// messages. The letter carries only a stream handle. The receiver fetches the body in chunks when
/// it is ready to handle the message, so the transfer does not block other traffic on the
/// connection.
final class LargeMessage {
  /// The largest message. Both ends hold all of it in memory.
  static final int BYTES_MAX = 64 << 20;

  private static final String PREFIX = "dcore-large/";
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private LargeMessage() {}

  static Letter letter(String name, byte[] handle, long timeoutNanos) {
    return new Letter(PREFIX + name, false, handle, timeoutNanos);
  }

  /// Returns whether the letter is the handle of a large message.
  static boolean isHandle(Letter letter) {
    return letter.name().startsWith(PREFIX);
  }

  /// Returns the message's original name.
  static String name(Letter letter) {
    return isHandle(letter) ? letter.name().substring(PREFIX.length()) : letter.name();
  }

  /// Returns a letter's body. For a large message, this blocks while it fetches the chunks.
  static byte[] body(MessageBus bus, Member from, Letter letter) throws IOException {
    if (!isHandle(letter)) {
      return letter.body();
    }
    AnswerReader<byte[]> chunks = chunks(bus, from, letter);
    ByteArrayOutputStream assembled = new ByteArrayOutputStream();
    try {
      while (chunks.hasNext()) {
        assembled.writeBytes(chunks.next());
        if (assembled.size() > BYTES_MAX) {
          chunks.close();
          throw new IOException("the message has more than " + BYTES_MAX + " bytes");
        }
      }
    } catch (CompletionException e) {
      chunks.close();
      throw new IOException(
          "the message's body cannot be fetched: " + Failures.causeOf(e).getMessage(), e);
    }
    return assembled.toByteArray();
  }

  /// Closes the stream of a message that will not be handled, so that the sender frees it.
  static void refuse(MessageBus bus, Member from, Letter letter) {
    try {
      chunks(bus, from, letter).close();
    } catch (IOException _) {
      // The handle is malformed, so there is no stream to close.
    }
  }

  private static AnswerReader<byte[]> chunks(MessageBus bus, Member from, Letter letter)
      throws IOException {
    long stream = Payloads.read(AnswerBatch.Next.CODEC, letter.body()).stream();
    return new AnswerReader<>(bus, from.id().toString(), byte[].class, TIMEOUT, stream);
  }
}
