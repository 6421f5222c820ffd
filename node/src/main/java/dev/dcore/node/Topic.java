package dev.dcore.node;

import dev.dcore.node.context.OrderlyStop;
import dev.dcore.node.context.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A topic, to which any member publishes. Nothing is kept: a subscriber gets what is published
/// while it is there. Thread-safe.
public final class Topic<T> {
  private static final Logger LOG = LoggerFactory.getLogger(Topic.class);
  private static final Duration POLL = Duration.ofHours(1);

  private final Messages messages;
  private final String name;
  private final Class<T> type;

  Topic(Messages messages, String name, Class<T> type) {
    this.messages = messages;
    this.name = name;
    this.type = type;
  }

  /// Sends it to all subscribers on all members that live.
  ///
  /// @return the number of members that it is on its way to
  public CompletableFuture<Integer> publish(T message) {
    return messages.publish(name, message);
  }

  /// Sends it to the subscribers on one member.
  ///
  /// @param member a name or an id
  /// @return done when it is on its way
  public CompletableFuture<Void> send(String member, T message) {
    return messages.tell(member, name, true, message);
  }

  /// Calls the listener with each message, one at a time, on a virtual thread of its own. What it
  /// throws is logged. A slow one loses the oldest messages, and delays no other. [Node#close]
  /// waits for a call that runs.
  ///
  /// @throws IllegalStateException when the node is closed
  public Subscription subscribe(Consumer<? super T> listener) {
    return subscribe(Backlog.usual(), listener);
  }

  /// As [#subscribe(Consumer)], with other messages that a slow listener loses.
  public Subscription subscribe(Backlog<T> backlog, Consumer<? super T> listener) {
    messages.orderlyStop().requireRunning();
    Pump pump = new Pump(watch(backlog), listener);
    Scheduler.SYSTEM.execute(pump);
    return pump;
  }

  /// The messages at the watcher's own pace; close it when done.
  public MessageWatch<T> watch() {
    return watch(Backlog.usual());
  }

  /// As [#watch()], with other messages that a slow watcher loses.
  public MessageWatch<T> watch(Backlog<T> backlog) {
    return messages.watch(name, type, backlog);
  }

  /// Calls a listener with the messages of a watch.
  private final class Pump implements Runnable, Subscription {
    private final MessageWatch<T> watch;
    private final Consumer<? super T> listener;

    // Guarded by this.
    private boolean closed;
    private boolean calling;

    Pump(MessageWatch<T> watch, Consumer<? super T> listener) {
      this.watch = watch;
      this.listener = listener;
    }

    @Override
    public void run() {
      try (watch) {
        while (!watch.isClosed()) {
          MessageWatch.Unconfirmed<T> next = watch.pollUnconfirmed(POLL);
          if (next != null && !call(next)) {
            return;
          }
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }

    /// @return false when no further call may begin
    private boolean call(MessageWatch.Unconfirmed<T> next) {
      try (OrderlyStop.Work work = messages.orderlyStop().admit()) {
        if (work == null || !isOpen(true)) {
          return false;
        }
        try {
          listener.accept(next.published().message());
        } catch (Throwable e) {
          LOG.warn("A subscriber of \"{}\" failed", name, e);
        }
        boolean _ = Thread.interrupted(); // A listener's interrupt does not end its subscription.
        if (!work.isCutShort()) {
          next.confirm();
        }
        return isOpen(false);
      }
    }

    /// @param calls whether a call begins, or has ended
    private synchronized boolean isOpen(boolean calls) {
      calling = calls;
      return !closed;
    }

    /// The watch stays open during a call, which may yet confirm its message.
    @Override
    public synchronized void close() {
      closed = true;
      if (!calling) {
        watch.close();
      }
    }
  }
}
