package dev.dcore.node.internal.messaging;

import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.MessageFailed;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// The receiving end of a streamed response. It pulls batches from another member's [AnswerSource],
/// and prefetches the next batch while the current one is consumed. Confined to one thread.
final class AnswerReader<A> implements Iterator<A> {
  private static final Duration BACKOFF_FIRST = Duration.ofMillis(50);
  private static final Duration BACKOFF_MAX = Duration.ofMillis(500);

  private final MessageBus bus;
  private final String member;
  private final Class<A> type;
  private final Duration timeout;
  private final long stream;
  private final Deque<byte[]> buffered = new ArrayDeque<>();
  private final Backoff backoff;

  /// The number of the batch being requested. Repeating a number returns the same batch, so retries
  /// are safe.
  private long batchNumber = 1;

  private CompletableFuture<byte[]> nextBatch;
  private long lastReplyNanos;
  private boolean ended;
  private @Nullable String failure;

  AnswerReader(MessageBus bus, String member, Class<A> type, Duration timeout, long stream) {
    this.bus = bus;
    this.member = member;
    this.type = type;
    this.timeout = timeout;
    this.stream = stream;
    this.backoff = bus.scheduler().backoff(BACKOFF_FIRST, BACKOFF_MAX);
    this.lastReplyNanos = bus.scheduler().nanoTime();
    this.nextBatch = requestBatch(batchNumber);
  }

  private CompletableFuture<byte[]> requestBatch(long number) {
    AnswerBatch.Next next =
        new AnswerBatch.Next(stream, number, MessageBus.nanos(timeout.dividedBy(2)));
    return bus.request(
        member, AnswerBatch.Next.NAME, AnswerBatch.Next.CODEC.encode(next), byte[].class, timeout);
  }

  /// Returns whether the stream has another element, waiting for the next batch if necessary.
  ///
  /// @throws CompletionException wrapping a [MessageFailed], if the stream fails or the member
  ///   stays unreachable for the whole timeout
  @Override
  public boolean hasNext() {
    while (buffered.isEmpty() && !ended) {
      try {
        onBatch(Payloads.read(AnswerBatch.CODEC, nextBatch.join()));
      } catch (CompletionException e) {
        boolean shouldRetry =
            e.getCause() instanceof MessageFailed failed
                && failed.indeterminate()
                && bus.scheduler().nanoTime() - lastReplyNanos < timeout.toNanos();
        if (!shouldRetry) {
          throw e;
        }
        bus.scheduler()
            .pause(
                backoff.next(
                    lastReplyNanos + MessageBus.nanos(timeout) - bus.scheduler().nanoTime()));
        nextBatch = requestBatch(batchNumber);
      } catch (IOException e) {
        throw MessageBus.failed(ErrorCode.INDETERMINATE, String.valueOf(e.getMessage()));
      }
    }
    if (buffered.isEmpty() && failure != null) {
      throw MessageBus.failed(ErrorCode.INDETERMINATE, failure);
    }
    return !buffered.isEmpty();
  }

  private void onBatch(AnswerBatch batch) {
    lastReplyNanos = bus.scheduler().nanoTime();
    backoff.reset();
    buffered.addAll(batch.answers());
    ended = batch.ended();
    failure = batch.failure().isEmpty() ? null : batch.failure();
    if (ended) {
      close();
    } else {
      nextBatch = requestBatch(++batchNumber);
    }
  }

  @Override
  public A next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    try {
      return bus.payloads().decode(buffered.remove(), type);
    } catch (IOException | RuntimeException e) {
      throw MessageBus.failed(
          ErrorCode.INDETERMINATE,
          "an answer is not a valid " + type.getSimpleName() + Payloads.detailText(e));
    }
  }

  void close() {
    ended = true;
    // Batch number 0 tells the sender to close the stream.
    var _ = requestBatch(0);
  }
}
