package dev.dcore.node.internal.messaging;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.node.Backlog;
import dev.dcore.node.Published;
import dev.dcore.node.Watch;
import dev.dcore.node.internal.context.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The bounded buffer behind one [MessageWatch] on a non-durable topic. When it is full, it drops
/// messages as its [Backlog] specifies, and counts them as lost. Thread-safe.
public final class TopicBuffer<T> implements Watch<Published<T>> {
  private static final Logger LOG = LoggerFactory.getLogger(TopicBuffer.class);
  private static final long BYTES_MAX = 64L << 20;
  private static final Duration POLL = Duration.ofHours(1);

  /// Decodes a message.
  @FunctionalInterface
  interface Reader<T> {
    T read(byte[] bytes) throws IOException;
  }

  /// A buffered message that has not been decoded yet.
  ///
  /// @param skipped the number of messages that were dropped just before this one
  /// @param delivery the object that tracks whether the message was confirmed, or null unless the
  ///   message came through the reliable inbox channel
  private record RawMessage(
      Member from, byte[] body, long skipped, @Nullable InboxDelivery delivery) {}

  /// A message whose receipt the watcher must confirm explicitly.
  ///
  /// @param confirmation the action that confirms receipt, or null unless the message came through
  ///   the reliable channel [Messages#INBOX]. Until the action runs, the sender keeps the message
  ///   and redelivers it to a later watcher.
  record Unconfirmed<T>(Published<T> published, int bytes, @Nullable Runnable confirmation) {
    void confirm() {
      if (confirmation != null) {
        confirmation.run();
      }
    }
  }

  private final Scheduler scheduler;
  private final Backlog<T> backlog;
  private final Reader<T> reader;
  private final Consumer<TopicBuffer<T>> onClose;
  private final Deque<RawMessage> waiting = new ArrayDeque<>();

  /// The latest message for each key, if the backlog has a key function.
  private final SequencedMap<Object, Unconfirmed<T>> latest = new LinkedHashMap<>();

  /// The size limit of [#waiting] and, separately, of [#latest].
  private final long bytesMax;

  private long latestBytes;

  /// The number of messages dropped since the last read of `latest`.
  private long latestLost;

  private long bytes;

  /// The number of messages dropped from the head of `waiting` since the last read.
  private long lost;

  /// The number of arriving messages dropped since the last message was added to `waiting`.
  private long skipped;

  private boolean closed;

  TopicBuffer(
      Scheduler scheduler, Backlog<T> backlog, Reader<T> reader, Consumer<TopicBuffer<T>> onClose) {
    this.backlog = backlog;
    this.reader = reader;
    this.onClose = onClose;
    this.scheduler = scheduler;
    Function<? super T, ?> key = backlog.key();
    this.bytesMax = key == null ? BYTES_MAX : BYTES_MAX / 2;
    if (key != null) {
      scheduler.execute(() -> conflate(key));
    }
  }

  synchronized void add(Member from, byte[] body, @Nullable InboxDelivery delivery) {
    boolean full = waiting.size() >= backlog.messagesMax() || bytes + body.length > bytesMax;
    if (full && backlog.dropsNewest()) {
      skipped++;
      reportDropped(delivery);
      return;
    }
    waiting.add(new RawMessage(from, body, skipped, delivery));
    skipped = 0;
    bytes += body.length;
    while (waiting.size() > backlog.messagesMax() || (bytes > bytesMax && waiting.size() > 1)) {
      RawMessage oldest = waiting.remove();
      bytes -= oldest.body().length;
      lost += oldest.skipped() + 1;
      reportDropped(oldest.delivery());
    }
    notifyAll();
  }

  private void reportDropped(@Nullable InboxDelivery delivery) {
    if (delivery != null) {
      delivery.onLost(this);
    }
  }

  /// Moves arriving messages to [#latest], where each replaces the previous one with its key.
  private void conflate(Function<? super T, ?> key) {
    try {
      while (!isClosed()) {
        Unconfirmed<T> next = read(POLL);
        if (next != null) {
          next.confirm(); // Confirm at once, since conflation may drop the message.
          conflate(key, next);
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void conflate(Function<? super T, ?> key, Unconfirmed<T> next) {
    Object messageKey;
    try {
      messageKey = key.apply(next.published().message());
    } catch (Throwable e) {
      LOG.warn("Dropping a message because the backlog's key function failed", e);
      return;
    }
    synchronized (this) {
      latestBytes += next.bytes();
      latestLost += next.published().lost();
      dropConflated(latest.put(messageKey, next));
      while (latest.size() > backlog.messagesMax()
          || (latestBytes > bytesMax && latest.size() > 1)) {
        dropConflated(latest.pollFirstEntry().getValue());
      }
      notifyAll();
    }
  }

  private void dropConflated(@Nullable Unconfirmed<T> message) {
    if (message != null) {
      latestBytes -= message.bytes();
      latestLost++;
    }
  }

  @Override
  public @Nullable Published<T> poll(Duration timeout) throws InterruptedException {
    Unconfirmed<T> next = pollUnconfirmed(timeout);
    if (next == null) {
      return null;
    }
    next.confirm();
    return next.published();
  }

  /// As [#poll], but leaves the confirmation to the caller.
  @Nullable Unconfirmed<T> pollUnconfirmed(Duration timeout) throws InterruptedException {
    return backlog.key() == null ? read(timeout) : readLatest(timeout);
  }

  private synchronized @Nullable Unconfirmed<T> readLatest(Duration timeout)
      throws InterruptedException {
    boolean _ = scheduler.await(this, timeout.toNanos(), () -> closed || !latest.isEmpty());
    if (latest.isEmpty()) {
      return null;
    }
    Unconfirmed<T> first = latest.pollFirstEntry().getValue();
    latestBytes -= first.bytes();
    Published<T> next =
        new Published<>(first.published().from(), first.published().message(), latestLost);
    latestLost = 0;
    return new Unconfirmed<>(next, first.bytes(), null);
  }

  private @Nullable Unconfirmed<T> read(Duration timeout) throws InterruptedException {
    long until = scheduler.nanoTime() + timeout.toNanos();
    for (RawMessage next = take(until); next != null; next = take(until)) {
      // Decode outside the lock, because decoding may be slow and the event loop needs the lock.
      T message;
      try {
        message = reader.read(next.body());
      } catch (IOException | RuntimeException e) {
        synchronized (this) {
          lost += next.skipped() + (e instanceof Payloads.OtherVariant ? 0 : 1);
        }
        reportDropped(next.delivery());
        continue;
      }
      InboxDelivery delivery = next.delivery();
      if (delivery != null) {
        delivery.onTaken(this);
      }
      return new Unconfirmed<>(
          new Published<>(next.from(), message, next.skipped()),
          next.body().length,
          delivery == null ? null : delivery::confirm);
    }
    return null;
  }

  /// Dequeues the next message, with the count of all messages lost before it.
  private synchronized @Nullable RawMessage take(long untilNanos) throws InterruptedException {
    for (long left = untilNanos - scheduler.nanoTime();
        waiting.isEmpty() && !closed && left > 0; ) {
      TimeUnit.NANOSECONDS.timedWait(this, left);
      left = untilNanos - scheduler.nanoTime();
    }
    RawMessage next = waiting.poll();
    if (next == null) {
      return null;
    }
    bytes -= next.body().length;
    long lostCount = lost + next.skipped();
    lost = 0;
    return new RawMessage(next.from(), next.body(), lostCount, next.delivery());
  }

  /// Returns the number of buffered messages.
  synchronized int waiting() {
    return waiting.size();
  }

  @Override
  public synchronized boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      notifyAll();
    }
    onClose.accept(this);
  }
}
