package dev.dcore.node.internal.messaging;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.service.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Tracks the open streams that other members pull from this node. Each stream is an
/// [AnswerSource], and carries either a streamed response or the chunks of a large message.
/// Thread-safe.
final class AnswerSources {
  /// Maximum number of open streams. It bounds memory, since an abandoned stream holds a few
  /// hundred KiB.
  private static final int STREAMS_MAX = 1_000;

  /// The idle timeout of a streamed response.
  private static final Duration ANSWERS_IDLE = Duration.ofMinutes(10);

  /// The idle timeout of a large message. It is long because the receiver may have to process other
  /// messages before it fetches this one.
  private static final Duration MESSAGE_IDLE = Duration.ofDays(1);

  private static final int CHUNK_BYTES = 128 << 10;

  /// The maximum total size of the large messages that have not been fetched yet.
  private static final long OFFERED_BYTES_MAX =
      Math.max(LargeMessage.BYTES_MAX, Runtime.getRuntime().maxMemory() / 8);

  private final MessageBus bus;
  private final Map<Long, AnswerSource> open = new ConcurrentHashMap<>();
  private final AtomicLong offeredBytes = new AtomicLong();

  AnswerSources(MessageBus bus) {
    this.bus = bus;
  }

  /// Starts to stream a handler's result.
  ///
  /// @return the stream's handle, an encoded [AnswerBatch.Next]
  byte[] begin(Member from, @Nullable Object answer) throws IOException {
    Stream<?> answers = answer instanceof Stream<?> stream ? stream : Stream.ofNullable(answer);
    return add(new AnswerSource(bus.scheduler(), bus.payloads(), from.id(), answers, ANSWERS_IDLE));
  }

  /// Makes a large message available for its receiver to fetch in chunks.
  ///
  /// @return the stream's handle, an encoded [AnswerBatch.Next]
  byte[] offer(NodeId receiver, byte[] message) throws IOException {
    if (offeredBytes.addAndGet(message.length) > OFFERED_BYTES_MAX) {
      offeredBytes.addAndGet(-message.length);
      throw new IOException("too many large messages are waiting to be fetched by their receivers");
    }
    Stream<byte[]> chunks =
        IntStream.iterate(0, offset -> offset < message.length, offset -> offset + CHUNK_BYTES)
            .mapToObj(
                offset ->
                    Arrays.copyOfRange(
                        message, offset, Math.min(message.length, offset + CHUNK_BYTES)));
    AnswerSource source =
        new AnswerSource(bus.scheduler(), bus.payloads(), receiver, chunks, MESSAGE_IDLE);
    var _ = source.done().whenComplete((_, _) -> offeredBytes.addAndGet(-message.length));
    return add(source);
  }

  private byte[] add(AnswerSource source) throws IOException {
    if (open.size() >= STREAMS_MAX) {
      source.close("too many streams are open");
      throw new IOException(STREAMS_MAX + " streams are already open, which is a node's limit");
    }
    long id = bus.scheduler().random().nextLong();
    open.put(id, source);
    bus.scheduler()
        .execute(
            () -> {
              try {
                source.run();
              } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
              } finally {
                open.remove(id);
              }
            });
    return AnswerBatch.Next.CODEC.encode(new AnswerBatch.Next(id, 0, 0));
  }

  Outcome next(Member from, byte[] request) {
    try {
      AnswerBatch.Next next = Payloads.read(AnswerBatch.Next.CODEC, request);
      AnswerSource source = open.get(next.stream());
      if (source == null || !source.isFor(from.id())) {
        return new Outcome.Rejected(ErrorCode.NOT_FOUND, "the sender has closed the stream");
      }
      // Batch number 0 is a request to close the stream.
      if (next.batchNumber() == 0) {
        source.close(null);
        return new Outcome.Ok(new byte[0]);
      }
      return new Outcome.Ok(
          AnswerBatch.CODEC.encode(source.next(next.batchNumber(), next.waitNanos())));
    } catch (IOException e) {
      return new Outcome.Rejected(ErrorCode.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return new Outcome.Rejected(ErrorCode.UNAVAILABLE, "the node is stopping");
    }
  }

  /// Returns a future that completes when the receiver closes the stream, and fails if the stream
  /// is aborted. If the stream no longer exists, the future is already complete. See
  /// [AnswerSource#done].
  ///
  /// @param handle the stream's handle
  CompletableFuture<Void> done(byte[] handle) {
    AnswerSource source = source(handle);
    return source == null ? CompletableFuture.completedFuture(null) : source.done();
  }

  /// Aborts a stream that will not be read.
  ///
  /// @param handle the stream's handle
  void abort(byte[] handle) {
    AnswerSource source = source(handle);
    if (source != null) {
      source.close("the sender cancelled the stream");
    }
  }

  private @Nullable AnswerSource source(byte[] handle) {
    try {
      return open.get(Payloads.read(AnswerBatch.Next.CODEC, handle).stream());
    } catch (IOException e) {
      throw new IllegalArgumentException(e);
    }
  }

  void onGone(NodeId member) {
    for (AnswerSource source : open.values()) {
      if (source.isFor(member)) {
        source.close("the stream's receiver is gone");
      }
    }
  }

  void end() {
    open.values().forEach(source -> source.close("the node is stopped"));
  }
}
