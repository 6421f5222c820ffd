package dev.dcore.node.internal.messaging;

import dev.dcore.io.internal.platform.OrderedSet;
import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.protocols.rpc.Letter;
import dev.dcore.kernel.internal.protocols.rpc.Messenger;
import dev.dcore.kernel.internal.protocols.rpc.Messenger.Outgoing;
import dev.dcore.kernel.internal.protocols.rpc.Messenger.Posted;
import dev.dcore.node.MessageFailed;
import dev.dcore.node.TooManyRequests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Passes outgoing messages, requests and replies to the node's event loop, in order. While the
/// loop is busy, they accumulate in one batch. Thread-safe.
///
/// There is a fast path while no receiver applies backpressure: a one-way message to a known member
/// counts as sent at once, and gets an already completed future.
final class SendQueue {
  /// If more than this many bytes are queued, the fast path is turned off. A send's future then
  /// completes only once the loop has sent the message.
  private static final long FAST_PATH_BYTES_MAX = 4 << 20;

  private static final long BYTES_MAX = 64L << 20;

  /// Estimated overhead per queued message, in bytes.
  private static final int MESSAGE_BYTES = 1 << 10;

  private static final Duration BACKOFF_FIRST = Duration.ofMillis(5);
  private static final Duration BACKOFF_MAX = Duration.ofMillis(50);
  private static final Messenger.Sent NO_CALLBACK = (_, _) -> {};

  private final MessageBus bus;

  /// Caches the number of recipients per destination, for the fast path. Cleared when a member
  /// changes.
  private final Map<String, Integer> recipientCounts = new ConcurrentHashMap<>();

  private final Set<PendingSend<?>> pendingSends = new OrderedSet<>();

  private volatile boolean fastPath;

  /// The number of the last batch about which the loop was notified. A thread that adds to this
  /// batch need not notify the loop again.
  ///
  /// The field must be set only after notifying. Otherwise thread A could set it and be preempted.
  /// Thread B could then add a message, skip the notification and shut the node down, and the loop
  /// would never send the batch.
  private volatile long notifiedBatch = -1;

  // The number of the batch being filled. This field and the next three are guarded by `this`.
  private long batchNumber;
  private List<Posted> waiting = new ArrayList<>();
  private long waitingBytes;
  private @Nullable String stopReason;

  SendQueue(MessageBus bus) {
    this.bus = bus;
  }

  /// Sends a one-way message.
  ///
  /// @param to the destination, as in [Outgoing#to]
  /// @param answer a function that computes the future's result from the number of recipients
  /// @param accepted an optional future, completed once the loop has sent or queued the message. It
  ///   may be completed on the loop's thread
  /// @return a future that fails with [MessageFailed], or for the same reasons as [NodeContext#ask]
  <A> CompletableFuture<A> post(
      String to,
      Letter letter,
      IntFunction<A> answer,
      @Nullable CompletableFuture<@Nullable Void> accepted) {
    Integer members = fastPath ? recipientCounts.get(to) : null;
    if (members != null) {
      Exception refusal = add(new Outgoing(to, letter, NO_CALLBACK));
      if (refusal == null && accepted != null) {
        accepted.complete(null);
      }
      return refusal == null
          ? CompletableFuture.completedFuture(answer.apply(members))
          : CompletableFuture.failedFuture(refusal);
    }
    PendingSend<A> sending = new PendingSend<>(to, answer, accepted);
    pendingSends.add(sending);
    Exception refusal = add(new Outgoing(to, letter, sending));
    if (refusal != null) {
      pendingSends.remove(sending);
      sending.future.completeExceptionally(refusal);
    }
    return sending.future;
  }

  private @Nullable Exception add(Outgoing message) {
    return add(message, message.letter().body().length + MESSAGE_BYTES);
  }

  /// Sends a request or a reply. These do not count towards the queue's size limit, because the
  /// number of requests in flight is already limited.
  ///
  /// @return false if the node is stopped
  boolean post(Posted next) {
    return !bus.context().isStopped() && add(next, 0) == null;
  }

  private @Nullable Exception add(Posted next, int bytes) {
    long number;
    synchronized (this) {
      if (stopReason != null) {
        return new IllegalStateException(stopReason);
      }
      if (waitingBytes + bytes > BYTES_MAX) {
        return new TooManyRequests();
      }
      number = batchNumber;
      waiting.add(next);
      waitingBytes += bytes;
      if (waitingBytes > FAST_PATH_BYTES_MAX) {
        fastPath = false;
      }
    }
    if (notifiedBatch != number) {
      notifyLoop(null);
      notifiedBatch = number;
    }
    return null;
  }

  /// Notifies the event loop that messages are waiting, and retries while its queue is full.
  ///
  /// @param backoff null at the first attempt
  private void notifyLoop(@Nullable Backoff backoff) {
    Batch batch = new Batch();
    if (!bus.context().tell(new Messenger.Post(batch::take), batch::onPosted) && !bus.isDown()) {
      // The loop's queue is full.
      Backoff pauses =
          backoff != null ? backoff : bus.scheduler().backoff(BACKOFF_FIRST, BACKOFF_MAX);
      bus.scheduler().after(pauses.next()).execute(() -> notifyLoop(pauses));
    }
  }

  /// The messages that the loop takes from the queue in one go. Confined to the loop.
  private final class Batch {
    private List<Posted> posted = List.of();

    List<Posted> take() {
      synchronized (SendQueue.this) {
        posted = waiting;
        waiting = new ArrayList<>();
        waitingBytes = 0;
        batchNumber++;
      }
      return posted;
    }

    /// Called once the loop has sent, queued or refused each message.
    void onPosted(boolean noBackpressure) {
      fastPath = noBackpressure;
      for (Posted each : posted) {
        if (each instanceof Outgoing message && message.sent() instanceof PendingSend<?> sending) {
          sending.onAccepted();
        }
      }
    }
  }

  /// Called when a member has changed.
  void onMembersChanged() {
    recipientCounts.clear();
  }

  /// Fails all pending and future sends, because the node has stopped.
  void end(String reason) {
    synchronized (this) {
      stopReason = reason;
    }
    pendingSends.forEach(each -> each.fail(new MessageFailed(ErrorCode.INDETERMINATE, reason)));
  }

  /// A message whose future is waiting for the loop to send it.
  private final class PendingSend<A> implements Messenger.Sent {
    final CompletableFuture<A> future = new CompletableFuture<>();
    private final String to;
    private final IntFunction<A> answer;
    private @Nullable CompletableFuture<@Nullable Void> accepted;

    PendingSend(
        String to, IntFunction<A> answer, @Nullable CompletableFuture<@Nullable Void> accepted) {
      this.accepted = accepted;
      this.to = to;
      this.answer = answer;
    }

    /// Runs on the loop, so it never races with [#onMembersChanged], which clears the cached
    /// counts.
    @Override
    public void accept(int members, Refusal refusal) {
      pendingSends.remove(this);
      if (refusal.isEmpty()) {
        recipientCounts.put(to, members);
        bus.scheduler().execute(() -> future.complete(answer.apply(members)));
      } else {
        accepted = null;
        fail(new MessageFailed(refusal.code(), refusal.sentence()));
      }
    }

    /// Called on the loop once it has sent or queued the message.
    void onAccepted() {
      if (accepted != null) {
        accepted.complete(null);
      }
    }

    void fail(MessageFailed reason) {
      bus.scheduler().execute(() -> future.completeExceptionally(reason));
    }
  }
}
