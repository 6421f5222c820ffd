package dev.dcore.node.internal.messaging;

import dev.dcore.node.Messages;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.endpoints.Events;
import dev.dcore.node.internal.messaging.MessagingApi.Confirm;
import dev.dcore.node.internal.messaging.MessagingApi.Notice;
import dev.dcore.node.internal.messaging.MessagingApi.Subscribe;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Subscribes to a non-durable topic through an agent's admin API. If the topic is the agent's
/// inbox, reliable messages arrive too. Each of those carries an id, its *receipt*. Once the
/// handler has returned, the subscriber acknowledges the message by sending the receipt to the
/// agent.
///
/// One thread reads the messages, and any thread may stop the subscriber.
public final class RemoteSubscriber {

  /// Handles one event of the stream: the initial `begin`, or a message.
  @FunctionalInterface
  public interface Handler<E extends Exception> {
    void handle(Notice notice) throws IOException, E;
  }

  private final Scheduler scheduler;
  private final Subscribe request;

  // The open stream. This field and the next two are guarded by `this`.
  private @Nullable Events<Notice> events;
  private @Nullable Thread handlerThread;
  private boolean stopped;

  public RemoteSubscriber(Scheduler scheduler, String topic) {
    this.scheduler = scheduler;
    this.request = new Subscribe(topic, topic.equals(Messages.INBOX));
  }

  /// Reads until this subscriber is stopped.
  ///
  /// @throws IOException if the connection to the agent fails
  public <E extends Exception> void read(Caller agent, Handler<E> handler) throws IOException, E {
    try (Events<Notice> lines = agent.stream(MessagingApi.SUBSCRIBE, request)) {
      synchronized (this) {
        events = lines;
      }
      while (!isStopped()) {
        Notice notice = lines.next(Long.MAX_VALUE);
        if (notice != null && tryBeginHandling()) {
          handle(agent, notice, handler);
        }
      }
    } catch (IOException e) {
      if (!isStopped()) {
        throw e;
      }
    }
  }

  private <E extends Exception> void handle(Caller agent, Notice notice, Handler<E> handler)
      throws IOException, E {
    try {
      handler.handle(notice);
      Long receipt = notice.receipt();
      if (receipt != null) {
        var _ = agent.call(MessagingApi.CONFIRM, new Confirm(receipt));
      }
    } finally {
      synchronized (this) {
        handlerThread = null;
        notifyAll();
      }
    }
  }

  private synchronized boolean tryBeginHandling() {
    handlerThread = stopped ? null : Thread.currentThread();
    return !stopped;
  }

  public synchronized boolean isStopped() {
    return stopped;
  }

  /// Prevents further handler calls, without waiting for one in progress.
  public synchronized void cancel() {
    stopped = true;
    if (handlerThread == null && events != null) {
      events.close();
    }
  }

  /// Prevents further handler calls. If the handler is running on another thread, waits for it to
  /// return. The handler is interrupted if the timeout expires, or if the waiting thread is itself
  /// interrupted.
  public synchronized void stop(Duration timeout) {
    stopped = true;
    if (Thread.currentThread().equals(handlerThread)) {
      return;
    }
    boolean interrupted = Thread.interrupted();
    try {
      boolean _ = scheduler.await(this, timeout.toNanos(), () -> handlerThread == null);
    } catch (InterruptedException _) {
      interrupted = true;
    }
    if (events != null) {
      events.close();
    }
    if (handlerThread != null) {
      handlerThread.interrupt();
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
