package dev.dcore.node.internal.messaging;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.protocols.rpc.Letter;
import dev.dcore.node.MessageFailed;
import dev.dcore.node.internal.context.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The sending end of a streamed response or a [LargeMessage]. It reads a local stream only as fast
/// as the remote [AnswerReader] pulls the elements. Thread-safe.
final class AnswerSource {
  /// The size of the read-ahead buffer. A single element may exceed it.
  private static final int BYTES_MAX = 256 << 10;

  /// The largest element that fits in one message.
  private static final int ANSWER_BYTES_MAX = Letter.BODY_BYTES_MAX - (1 << 10);

  /// Estimated overhead per element, in bytes.
  private static final int OVERHEAD_BYTES = 16;

  private final Scheduler scheduler;
  private final Payloads payloads;
  private final NodeId receiver;
  private final Stream<?> answers;
  private final Duration idleTimeout;

  /// Completes when the receiver closes the stream; fails with [MessageFailed] if it is aborted.
  private final CompletableFuture<Void> done = new CompletableFuture<>();

  private @Nullable Thread reader;
  private List<byte[]> ready = new ArrayList<>();
  private int bytes;
  private AnswerBatch lastBatch = new AnswerBatch(List.of(), false, "");
  private long lastSequence;
  private boolean ended;
  private boolean closed;
  private @Nullable String failure;

  /// Creates the source for one receiver.
  ///
  /// @param idleTimeout how long the receiver may go without pulling before the stream is aborted
  AnswerSource(
      Scheduler scheduler,
      Payloads payloads,
      NodeId receiver,
      Stream<?> answers,
      Duration idleTimeout) {
    this.scheduler = scheduler;
    this.payloads = payloads;
    this.receiver = receiver;
    this.answers = answers;
    this.idleTimeout = idleTimeout;
  }

  boolean isFor(NodeId member) {
    return receiver.equals(member);
  }

  CompletableFuture<Void> done() {
    return done;
  }

  /// Buffers elements until the stream ends or is closed, then waits for the receiver to close it.
  void run() throws InterruptedException {
    String reason = null;
    synchronized (this) {
      reader = Thread.currentThread();
    }
    try (answers) {
      Iterator<?> elements = answers.iterator();
      while (!isClosed() && elements.hasNext()) {
        add(payloads.encode(elements.next(), ANSWER_BYTES_MAX));
      }
    } catch (IOException | RuntimeException | Error e) {
      reason = "the stream failed: " + e;
    }
    synchronized (this) {
      ended = true;
      failure = failure == null ? reason : failure;
      notifyAll();
      boolean _ = scheduler.await(this, idleTimeout.toNanos(), () -> closed);
    }
    close("the receiver did not read the stream to its end");
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  private synchronized void add(byte[] answer) throws IOException, InterruptedException {
    if (!scheduler.await(
        this,
        idleTimeout.toNanos(),
        () -> closed || bytes == 0 || bytes + answer.length <= BYTES_MAX)) {
      throw new IOException("the receiver read nothing for " + idleTimeout.toSeconds() + " s");
    }
    ready.add(answer);
    bytes += answer.length + OVERHEAD_BYTES;
    notifyAll();
  }

  /// Returns the batch with the sequence number `requestedSequence`, waiting up to `waitNanos` if
  /// nothing is buffered. Asking for the same number again returns the same batch, so a retry is
  /// safe even if it overlaps the original request.
  synchronized AnswerBatch next(long requestedSequence, long waitNanos)
      throws InterruptedException {
    boolean _ =
        scheduler.await(
            this,
            waitNanos,
            () -> requestedSequence <= lastSequence || !ready.isEmpty() || ended || closed);
    if (requestedSequence > lastSequence) {
      lastBatch = new AnswerBatch(ready, ended || closed, failure == null ? "" : failure);
      lastSequence = requestedSequence;
      ready = new ArrayList<>();
      bytes = 0;
    }
    notifyAll();
    return lastBatch;
  }

  /// Stops reading the stream, and completes `done`.
  ///
  /// @param reason why the stream is aborted, or null if the receiver has closed it
  void close(@Nullable String reason) {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
      if (!ended) {
        failure = reason;
        if (reader != null) {
          // The thread may be blocked waiting for the stream's next element.
          reader.interrupt();
        }
      }
      notifyAll();
    }
    if (reason == null) {
      done.complete(null);
    } else {
      done.completeExceptionally(new MessageFailed(ErrorCode.INDETERMINATE, reason));
    }
  }
}
