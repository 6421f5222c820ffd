package dev.dcore.node.internal.messaging;

import dev.dcore.node.Subscription;
import dev.dcore.node.Topic;
import dev.dcore.node.internal.context.OrderlyStop;
import java.time.Duration;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Calls a subscriber with the messages of a topic, one at a time.
public final class TopicListener<T> implements Runnable, Subscription {
  private static final Logger LOG = LoggerFactory.getLogger(Topic.class);
  private static final Duration POLL = Duration.ofHours(1);

  private final OrderlyStop stop;
  private final String name;
  private final TopicBuffer<T> watch;
  private final Consumer<? super T> listener;

  // This field and the next are guarded by `this`.
  private boolean closed;
  private boolean calling;

  public TopicListener(
      OrderlyStop stop, String name, TopicBuffer<T> watch, Consumer<? super T> listener) {
    this.stop = stop;
    this.name = name;
    this.watch = watch;
    this.listener = listener;
  }

  @Override
  public void run() {
    try (watch) {
      while (!watch.isClosed()) {
        TopicBuffer.Unconfirmed<T> next = watch.pollUnconfirmed(POLL);
        if (next != null && !call(next)) {
          return;
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Calls the listener with one message. Returns false if the subscription must end.
  private boolean call(TopicBuffer.Unconfirmed<T> next) {
    // Register the call, so that a graceful shutdown waits for it. `work` is null if the shutdown
    // has already begun.
    try (OrderlyStop.Work work = stop.admit()) {
      if (work == null || !setCallingAndCheckOpen(true)) {
        return false;
      }
      try {
        listener.accept(next.published().message());
      } catch (Throwable e) {
        LOG.warn("A subscriber of \"{}\" failed", name, e);
      }
      boolean _ = Thread.interrupted(); // Clear any interrupt that the listener left.
      // If the shutdown aborted the call, leave the message unconfirmed so that it is redelivered.
      if (!work.isCutShort()) {
        next.confirm();
      }
      return setCallingAndCheckOpen(false);
    }
  }

  /// Records whether a listener call is in progress, and returns whether the subscription is open.
  private synchronized boolean setCallingAndCheckOpen(boolean inProgress) {
    calling = inProgress;
    return !closed;
  }

  /// Closes the subscription. If the listener is running, the buffer stays open until it returns,
  /// so that the current message can still be confirmed.
  @Override
  public synchronized void close() {
    closed = true;
    if (!calling) {
      watch.close();
    }
  }
}
